using System.Runtime.Versioning;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.DataDirectories;

public sealed class DirectoryTests : FolderTest
{
    private string Root => Path.Combine(Folder, "n1");

    [Fact]
    public void A_data_directory_in_use_is_locked_against_a_second_open()
    {
        using (DataDirectory.Open(Root, "test"))
        {
            Assert.Contains("in use", Refusal(), StringComparison.Ordinal);
            Assert.Contains(Root, Refusal(), StringComparison.Ordinal);
        }

        DataDirectory.Open(Root, "test").Dispose();
    }

    [Fact, Tier(Tier.Full)]
    public void A_data_directory_in_use_is_locked_against_other_processes()
    {
        using (DataDirectory.Open(Root, "test"))
        {
            Assert.Equal(1, Flock());
        }

        Assert.Equal(0, Flock());
    }

    [Fact, UnsupportedOSPlatform("windows")]
    public void A_new_data_directory_is_owner_only_and_an_existing_directory_keeps_its_permissions()
    {
        Needs.Unix("set permissions");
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
    public void The_data_directory_of_another_cluster_is_refused()
    {
        DataDirectory.Open(Root, "other").Dispose();
        Assert.Contains("'other'", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_data_directory_of_a_newer_release_is_refused_and_left_intact()
    {
        DataDirectory.Open(Root, "test").Dispose();
        Sql("PRAGMA user_version = 999; CREATE TABLE release (version TEXT); INSERT INTO release VALUES ('9.1.2')");
        Assert.Contains("RestReplicas 9.1.2", Refusal(), StringComparison.Ordinal);
        Sql("PRAGMA user_version = 6");
        DataDirectory.Open(Root, "test").Dispose();
    }

    [Fact]
    public void A_database_with_another_application_id_is_refused()
    {
        DataDirectory.Open(Root, "test").Dispose();
        Sql("PRAGMA application_id = 1");
        Assert.Contains("not a database", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_first_start_initializes_the_data_directory_again()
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
    public void A_data_directory_path_may_contain_special_characters()
    {
        var path = Path.Combine(Root, CurrentSystem.IsWindows ? "a b%20#c;é&" : "a b%20#c?d;é&'\\e");
        using (var directory = DataDirectory.Open(path, "test"))
        {
            Assert.True(File.Exists(Path.Combine(path, "gen-1", "replica.db")));
            StoreWorld.Load(directory);
            using var reader = SqliteConnections.OpenReader(directory.Database);

            // SQLite follows links, and on macOS the folder for temporary files is behind one.
            Assert.EndsWith(Path.GetRelativePath(Folder, directory.Database), reader.DataSource, StringComparison.Ordinal);
        }

        Assert.Equal([path], Directory.GetDirectories(Root));
    }

    /// <summary>As under a parent of mode 0711; the disk is made, and opened again.</summary>
    [Fact, UnsupportedOSPlatform("windows")]
    public void A_data_directory_opens_without_read_permission_on_its_parent()
    {
        Needs.Linux("run a thread as another user");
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
    public void Startup_fails_without_quarantining_the_data_if_the_database_directory_lacks_read_permission()
    {
        Needs.Linux("run a thread as another user");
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
    public void A_data_directory_path_that_is_a_file_fails_the_start_with_the_path_in_the_message()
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
