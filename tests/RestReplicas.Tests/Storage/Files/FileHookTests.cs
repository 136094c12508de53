using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Files;

public sealed class FileHookTests : FolderTest
{
    [Fact]
    public void An_exception_in_a_hook_is_a_failure_of_the_disk()
    {
        using var connection = SqliteConnections.OpenWriter(Path.Combine(Folder, "a.db"), create: true);
        connection.Run("CREATE TABLE a (b)");
        using var hook = new ThrowingHook(connection);

        var failure = Assert.ThrowsAny<SqliteException>(() => connection.Run("PRAGMA wal_checkpoint"));

        Assert.True(StorageErrors.IsFailure(failure));
    }

    private sealed unsafe class ThrowingHook : FileHook
    {
        public ThrowingHook(SqliteConnection connection)
            : base(NativeFile.DatabaseOf(connection.Handle!)) => Attach();

        protected override int Write(byte* bytes, int length, long offset) => throw new IOException("The write-back has failed.");
    }
}
