using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Sqlite;

public sealed class LibraryTests : FolderTest
{
    [Fact]
    public void The_loaded_SQLite_library_is_version_3_51_3_or_newer()
    {
        SqliteConnections.CheckLibrary();
        Assert.InRange(sqlite3_libversion_number(), 3_051_003, int.MaxValue);
    }

    [Theory]
    [InlineData(3_050_004, "3.50.4")]
    [InlineData(3_051_002, "3.51.2")]
    public void A_SQLite_version_older_than_3_51_3_is_refused_at_startup(int version, string name)
    {
        var refusal = Assert.Throws<StartupException>(() => SqliteConnections.CheckLibrary(version)).Message;
        Assert.True(refusal.ContainsAll($" {name}", "3.51.3"), refusal);
        SqliteConnections.CheckLibrary(3_051_003);
    }

    /// <summary>A writer also makes the checkpoints.</summary>
    [Theory]
    [InlineData("fullfsync")]
    [InlineData("checkpoint_fullfsync")]
    public void A_writer_connection_enables_fullfsync_for_commits_and_checkpoints(string pragma)
    {
        using var writer = SqliteConnections.OpenWriter(Path.Combine(Folder, "db"), create: true);
        using var command = writer.CreateCommand();
        command.CommandText = $"PRAGMA {pragma}";
        Assert.Equal(1L, command.ExecuteScalar());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(28, false)] // ENOSPC
    [InlineData(122, false)] // EDQUOT
    [InlineData(95, true)] // EOPNOTSUPP
    [InlineData(38, true)] // ENOSYS
    [InlineData(22, true)] // EINVAL
    public void A_file_system_that_does_not_support_preallocation_does_not_count_as_full(int error, bool isFree)
    {
        Needs.Linux("preallocate a file");
        Assert.Equal(isFree, DiskBlocks.IsNoLackOfSpace(error));
    }
}
