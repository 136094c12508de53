using Dapper;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Platform;

/// <summary>On Linux, .NET's own methods would pass, too. <c>MacOSTests</c> shows the difference there.</summary>
public sealed class SqliteFilesTests : FolderTest
{
    private string Database => Path.Combine(Folder, "replica.db");

    [Fact]
    public void A_database_that_SQLite_has_locked_can_be_opened()
    {
        using var writer = SqliteConnections.OpenWriter(Database, create: true);
        writer.Run("CREATE TABLE books (title)");
        var header = new byte[15];

        using var file = SqliteFiles.Open(Database, FileAccess.Read);
        file.ReadExactly(header);

        Assert.Equal("SQLite format 3", Encoding.ASCII.GetString(header));
    }

    [Fact]
    public void SQLite_can_write_a_new_file_that_is_still_open()
    {
        using var file = SqliteFiles.Open(Database, FileAccess.Write, FileMode.CreateNew);

        using var writer = SqliteConnections.OpenScratch(Database);
        writer.Run("CREATE TABLE books (title); INSERT INTO books VALUES ('Edda')");

        Assert.Equal("Edda", writer.QuerySingle<string>("SELECT title FROM books"));
    }

    [Fact]
    public async Task A_backup_can_be_read_while_another_restore_checks_it()
    {
        using var checking = SqliteConnections.OpenWriter(Database, create: true);
        checking.Run("CREATE TABLE books (title)");
        using var location = new DirectoryStore(Folder);

        await using var backup = await location.Open(Path.GetFileName(Database), Cancelled);

        Assert.Equal('S', backup.ReadByte());
        Assert.False(BackupEncryption.IsEncrypted(Database));
    }

    [Fact]
    public void The_error_for_a_missing_file_names_the_file()
    {
        var error = Assert.Throws<FileNotFoundException>(() => SqliteFiles.Open(Database, FileAccess.Write));

        Assert.Contains(Database, error.Message, StringComparison.Ordinal);
    }
}
