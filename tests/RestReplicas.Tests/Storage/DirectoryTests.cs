using System.Runtime.Versioning;
using RestReplicas.Storage;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Tests.Storage;

public sealed class DirectoryTests : FolderTest
{
    private string Root => Path.Combine(Folder, "n1");

    [Fact]
    public void A_directory_in_use_is_refused_to_everybody_else()
    {
        using (DataDirectory.Open(Root, "test"))
        {
            Assert.Contains("in use", Refusal(), StringComparison.Ordinal);
            Assert.Contains(Root, Refusal(), StringComparison.Ordinal);
            Assert.Equal(1, Flock());
        }

        Assert.Equal(0, Flock());
        DataDirectory.Open(Root, "test").Dispose();
    }

    [Fact, UnsupportedOSPlatform("windows")]
    public void A_new_directory_is_for_its_user_only_and_an_existing_one_keeps_its_permissions()
    {
        const UnixFileMode own = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, shared = own | UnixFileMode.OtherExecute;
        using (var directory = DataDirectory.Open(Root, "test"))
        {
            Assert.Equal((own, false), (File.GetUnixFileMode(Root), directory.IsOpenToOthers));
        }

        File.SetUnixFileMode(Root, shared);
        using (var directory = DataDirectory.Open(Root, "test"))
        {
            Assert.Equal((shared, true), (File.GetUnixFileMode(Root), directory.IsOpenToOthers));
        }
    }

    [Fact]
    public void Another_clusters_directory_is_refused()
    {
        DataDirectory.Open(Root, "other").Dispose();
        Assert.Contains("'other'", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_newer_versions_directory_is_refused_and_left_alone()
    {
        DataDirectory.Open(Root, "test").Dispose();
        Sql("PRAGMA user_version = 999; CREATE TABLE release (version TEXT); INSERT INTO release VALUES ('9.1.2')");
        Assert.Contains("RestReplicas 9.1.2", Refusal(), StringComparison.Ordinal);
        Sql("PRAGMA user_version = 6");
        DataDirectory.Open(Root, "test").Dispose();
    }

    [Fact]
    public void A_database_of_something_else_is_refused()
    {
        DataDirectory.Open(Root, "test").Dispose();
        Sql("PRAGMA application_id = 1");
        Assert.Contains("not a database", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_first_start_that_was_cut_short_begins_again()
    {
        Directory.CreateDirectory(Path.Combine(Root, "making"));
        Directory.CreateDirectory(Path.Combine(Root, "gen-1"));
        File.WriteAllText(Path.Combine(Root, "gen-1", "unfinished"), "");
        File.WriteAllText(Path.Combine(Root, "gen-1", "replica.db"), "half a");
        using var directory = DataDirectory.Open(Root, "test");
        Assert.Equal(Path.Combine(Root, "gen-1"), directory.Generation);
        Assert.False(File.Exists(Path.Combine(Root, "gen-1", "unfinished")));
    }

    [Fact]
    public void A_directory_may_have_any_name()
    {
        var path = Path.Combine(Root, OperatingSystem.IsWindows() ? "a b%20#c;é&" : "a b%20#c?d;é&'\\e");
        using (var directory = DataDirectory.Open(path, "test"))
        {
            Assert.True(File.Exists(Path.Combine(path, "gen-1", "replica.db")));
            using var store = DatabaseWriter.Open(directory, new(), TimeProvider.System, Microsoft.Extensions.Logging.Abstractions.NullLogger<DatabaseWriter>.Instance);
            using var reader = SqliteConnections.OpenReader(directory.Database);
            Assert.Equal(directory.Database, reader.DataSource);
        }

        Assert.Equal([path], Directory.GetDirectories(Root));
    }

    /// <summary>As under a parent of mode 0711; the disk is made, and opened again.</summary>
    [Fact, UnsupportedOSPlatform("windows")]
    public void The_directory_above_need_not_be_readable()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows opens no directories.");
        const UnixFileMode passable = UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
            | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        File.SetUnixFileMode(Folder, passable);
        try
        {
            AsNobody(() =>
            {
                Assert.Throws<UnauthorizedAccessException>(() => Directory.GetDirectories(Folder));
                DataDirectory.Open(Root, "test").Dispose();
                using var again = DataDirectory.Open(Root, "test");
                Assert.Null(again.QuarantineNote);
            });
        }
        finally
        {
            File.SetUnixFileMode(Folder, passable | UnixFileMode.UserRead);
        }
    }

    [Fact, UnsupportedOSPlatform("windows")]
    public void Data_that_this_user_may_not_read_is_not_set_aside()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has other permissions.");
        File.SetUnixFileMode(Folder, (UnixFileMode)0b111_111_111);
        AsNobody(() =>
        {
            DataDirectory.Open(Root, "test").Dispose();
            File.SetUnixFileMode(Path.Combine(Root, "gen-1"), UnixFileMode.None);
            var refusal = Refusal();
            File.SetUnixFileMode(Path.Combine(Root, "gen-1"), (UnixFileMode)0b111_000_000); // else only root could remove it
            Assert.Contains("gen-1", refusal, StringComparison.Ordinal);
            Assert.Empty(Directory.GetDirectories(Root, "damaged-*"));
        });
    }

    [Fact]
    public void A_path_that_cannot_be_a_directory_is_one_clear_sentence()
    {
        File.WriteAllText(Root, "a file");
        Assert.Contains(Root, Refusal(), StringComparison.Ordinal);
    }

    private string Refusal() => Assert.Throws<StartupException>(() => DataDirectory.Open(Root, "test")).Message;

    private void Sql(string sql) => StoreWorld.Execute(Path.Combine(Root, "gen-1", "replica.db"), sql);

    /// <summary>Root may read everything. What Linux asks for files is each thread's own user (man 2 setfsuid); for others, nothing changes.</summary>
    private static void AsNobody(Action open)
    {
        const int nobody = 65534;
        var own = SetFileUser(nobody);
        try
        {
            open();
        }
        finally
        {
            _ = SetFileUser(own);
        }
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    private static extern int SetFileUser(int user);

    /// <summary>Another process tries the same lock: 0 if it gets it, 1 if not.</summary>
    private int Flock() => Utility.Run("flock", "--nonblock", Path.Combine(Root, "lock"), "true").ExitCode;
}
