using RestReplicas.Backups.Locations;

namespace RestReplicas.Tests.Backups.Locations;

public sealed class DirectoryStoreTests : BackupTest
{
    private const string LogFolder = "log/shop/";

    private DirectoryStore Store => new(Folder);

    [Fact]
    public async Task A_missing_subfolder_lists_as_empty_and_opening_its_files_throws_FileNotFound()
    {
        Assert.Empty(await ListFolder());
        await Assert.ThrowsAsync<FileNotFoundException>(() => Store.Open("log/shop/a/1.log", Cancelled));
        await Assert.ThrowsAsync<FileNotFoundException>(() => Store.Open("shop.db", Cancelled));
        await Store.Remove("log/shop/a/1.log", Cancelled);
    }

    [Fact]
    public async Task A_missing_backup_directory_throws_DirectoryNotFound_and_is_not_created()
    {
        using var store = new DirectoryStore(Path.Combine(Folder, "unmounted"));

        await Assert.ThrowsAsync<DirectoryNotFoundException>(() => store.Open("log/shop/a/1.log", Cancelled));
        await Assert.ThrowsAsync<DirectoryNotFoundException>(() => store.Remove("log/shop/a/1.log", Cancelled));
        await Assert.ThrowsAsync<DirectoryNotFoundException>(() => store.AddSmall("log/shop/a/1.log", [1], Cancelled));
        await Assert.ThrowsAsync<DirectoryNotFoundException>(
            async () => await store.ListFolder(LogFolder, LogFolder, Cancelled).ToListAsync(Cancelled));

        Assert.Empty(Directory.GetFileSystemEntries(Folder));
    }

    [Theory]
    [InlineData("log", false)]
    [InlineData("log/shop", false)]
    [InlineData("log", true)]
    [InlineData("log/shop/a", true)]
    public async Task A_file_or_broken_symlink_where_a_folder_is_expected_fails_with_its_path(string name, bool isLink)
    {
        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (isLink)
        {
            SymbolicLinks.CreateToFile(path, Path.Combine(Folder, "unmounted"));
        }
        else
        {
            Write(name, "a file");
        }

        Func<Task>[] requests =
            [() => ListFolder(), () => Store.Open("log/shop/a/1.log", Cancelled), () => Store.AddSmall("log/shop/a/1.log", [1], Cancelled)];
        foreach (var request in requests)
        {
            var error = await Assert.ThrowsAsync<IOException>(request);
            Assert.StartsWith($"'{path}' must be a folder", error.Message, StringComparison.Ordinal);
        }
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("")]
    [InlineData("log")]
    [InlineData("log/shop")]
    [InlineData("log/shop/a")]
    public async Task Denied_access_to_another_users_folder_is_reported_with_both_user_ids(string name)
    {
        Needs.Linux("give files away");
        Needs.Root(Environment.IsPrivilegedProcess, "give files away");
        await Store.AddSmall("log/shop/a/1.log", [1], Cancelled);
        var path = Path.Combine(Folder, name);
        Utility.Run("chmod", "-R", "a+rwx", Folder);
        Utility.Run("chown", "4242", path);
        Utility.Run("chmod", "700", path);

        Func<Task>[] requests =
        [
            () => ListFolder(),
            () => Store.Open("log/shop/a/1.log", Cancelled),
            () => Store.AddSmall("log/shop/a/2.log", [1], Cancelled),
            () => Store.Remove("log/shop/a/1.log", Cancelled),
        ];
        foreach (var request in requests)
        {
            var error = await Assert.ThrowsAsync<UnauthorizedAccessException>(() => StartAsNobody(request));
            var advice = $"'{path}' belongs to user 4242, and this process runs as user 0.";
            Assert.Contains(advice, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_listing_can_start_after_any_name_and_returns_the_later_names_in_order()
    {
        string[] files = [".hidden", "a-b/1", "a.log", "a/1", "a/2", "a/b/1", "a0", "b/1"];
        var names = files.Select(file => LogFolder + file).ToList();
        foreach (var name in names)
        {
            await Store.AddSmall(name, [1], Cancelled);
        }

        Write("log/shop/a/3.part", "unfinished");

        foreach (var after in (string[])["", LogFolder, "log/shop/a", "log/shop/a/", "log/shop/a/11", "m", .. names])
        {
            Assert.Equal(names.Where(name => string.CompareOrdinal(name, after) > 0), await ListFolder(after));
        }
    }

    [Fact]
    public void A_listing_does_not_allocate_memory_for_each_file_it_skips_before_its_start_position()
    {
        Directory.CreateDirectory(Path.Combine(Folder, "log/shop/a"));
        for (var i = 0; i < 2000; i++)
        {
            Write($"log/shop/a/{i:D4}.log", "");
        }

        var tree = new DirectoryTree(Folder);
        _ = tree.Files(LogFolder, "log/shop/a/1998.log");
        var before = GC.GetAllocatedBytesForCurrentThread();
        var files = tree.Files(LogFolder, "log/shop/a/1998.log");
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(["log/shop/a/1999.log"], files);
        Assert.InRange(allocated, 0, 40_000); // a name for each file would take 128,000
    }

    [Fact]
    public async Task A_subfolder_is_removed_with_its_last_file_unless_it_is_a_link()
    {
        var elsewhere = Directory.CreateDirectory(Path.Combine(Folder, "elsewhere")).FullName;
        await Store.AddSmall("log/shop/a/1.log", [1], Cancelled);
        await Store.AddSmall("log/shop/a/2.log", [1], Cancelled);
        SymbolicLinks.CreateToFolder(Path.Combine(Folder, "log/shop/b"), elsewhere);
        await Store.AddSmall("log/shop/b/1.log", [1], Cancelled);
        await Store.AddSmall("log/shop/b/2.log", [1], Cancelled);

        await Store.Remove("log/shop/a/1.log", Cancelled);
        await Store.Remove("log/shop/b/1.log", Cancelled);
        Assert.Equal(["log/shop/a/2.log", "log/shop/b/2.log"], await ListFolder());

        await Store.Remove("log/shop/a/2.log", Cancelled);
        Assert.False(Directory.Exists(Path.Combine(Folder, "log/shop/a")));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_file_is_stored_and_listed_while_another_node_removes_its_folder()
    {
        for (var i = 0; i < 50; i++)
        {
            await Store.AddSmall($"log/shop/{i}/old.log", [1], Cancelled);
            var removal = Store.Remove($"log/shop/{i}/old.log", Cancelled);
            await Task.WhenAll(removal, Store.AddSmall($"log/shop/{i}/new.log", [1], Cancelled), ListFolder());
        }

        Assert.Equal(Enumerable.Range(0, 50).Select(i => $"log/shop/{i}/new.log").Order(StringComparer.Ordinal), await ListFolder());
    }

    [Theory]
    [InlineData("log/shop/a")]
    [InlineData("records/shop")]
    public async Task Old_partial_files_of_interrupted_small_writes_are_removed_from_the_backup_directory(string folder)
    {
        var path = Directory.CreateDirectory(Path.Combine(Folder, folder)).FullName;
        var suffix = $"{Guid.NewGuid():N}.part";
        File.SetLastWriteTimeUtc(Write($"{folder}/left.{suffix}", ""), DateTime.UtcNow.AddDays(-2));
        File.SetLastWriteTimeUtc(Write($"{folder}/foreign.part", ""), DateTime.UtcNow.AddDays(-2));
        File.SetLastWriteTimeUtc(Write($"{folder}/finished", ""), DateTime.UtcNow.AddDays(-2));
        Write($"{folder}/running.{suffix}", "");

        await Store.RemoveUnfinished("shop", DateTime.UtcNow.AddDays(-1), Cancelled);

        Assert.Equal(["finished", "foreign.part", $"running.{suffix}"], Directory.GetFiles(path).Select(Path.GetFileName).Order());
    }

    [Fact, Tier(Tier.Full)]
    public async Task Writing_a_small_file_to_a_full_backup_directory_reports_a_full_disk_and_leaves_no_partial_file()
    {
        using var disk = SmallDisk.TryMount(megabytes: 1);
        Needs.Root(disk is not null, "mount a file system");
        using var store = new DirectoryStore(disk.Path);

        await Assert.ThrowsAsync<LocationFullException>(() => store.AddSmall("log/shop/a/1.log", new byte[2 << 20], Cancelled));

        Assert.Empty(Directory.GetFiles(disk.Path, "*", SearchOption.AllDirectories));
    }

    private Task<List<string>> ListFolder(string after = LogFolder) =>
        Store.ListFolder(LogFolder, after, Cancelled).ToListAsync(Cancelled).AsTask();

    /// <summary>Root may read everything. On Linux, each thread has its own user for files, and the store's thread inherits it.</summary>
    private static Task StartAsNobody(Func<Task> request)
    {
        const int nobody = 65534;
        var own = SetFileUser(nobody);
        try
        {
            return request();
        }
        finally
        {
            _ = SetFileUser(own);
        }
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    private static extern int SetFileUser(int user);
}
