using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

/// <summary>Backups and snapshots of a database whose file is much larger than its documents.</summary>
[Tier(Tier.Full)]
public sealed class RoomForCopiesTests : FolderTest
{
    private const long Reserve = 1 << 20;
    private const int Documents = 500;

    /// <summary>A little more than half a page, so that each version takes nearly twice its length.</summary>
    private const int DocumentBytes = 1_100;

    /// <summary>Room for one copy of the documents, which take 1 MB, and not for two.</summary>
    private const long RoomForOne = 1_500_000;

    private long _time = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();

    [Theory]
    [InlineData(2, 20_000)]
    [InlineData(200, 5_000)]
    [InlineData(700, 2_000)]
    [InlineData(1_100, 2_000)]
    [InlineData(3_200, 500)]
    [InlineData(200_000, 10)]
    public async Task The_size_estimate_of_a_copy_without_history_is_close_to_its_real_size(int bytes, int documents)
    {
        var world = Own(await AtLevel(ClusterLevel.Newest));
        await Rewrite(world, rounds: 3, documents, bytes);
        var copy = Path.Combine(Folder, "copy.db");
        using var connection = SqliteConnections.OpenReader(world.Data.Database);

        new DatabaseCopy(connection, copy).WriteWithoutHistory();

        Assert.InRange((double)CopySize.WithoutHistory(connection) / new FileInfo(copy).Length, 0.95, 1.3);
    }

    [Theory]
    [InlineData("30.00:00:00")]
    [InlineData("00:00:00")]
    public async Task The_free_disk_space_required_for_a_backup_excludes_the_size_of_retained_or_already_deleted_history(string keep)
    {
        await using var node = await StartWithHistory(keep);
        await Eventually.Holds(() => keep != "00:00:00" || SizeOf(node.Data.Database).Unused > 6 << 20);
        var creator = node.Services.GetRequiredService<BackupCreator>();
        node.Data.Copies.FreeBytes = () => Reserve + RoomForOne;

        Assert.InRange((await node.Get("/cluster/backup")).Is(200).Bytes.Length, RoomForOne / 2, RoomForOne);
        Assert.IsType<BackupCopy.DiskFull>(await creator.Create(files: 2, Cancelled));

        var made = Assert.IsType<BackupCopy.Made>(await creator.Create(files: 1, Cancelled));
        var name = new BackupName("test", DateTime.UtcNow, made.At, IsEncrypted: false);
        using var store = BackupStores.Open(Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName, new());
        await store.Add(name, made.File, Cancelled);
        Assert.Equal(made.At, (await creator.Check(store, name, key: null, Cancelled)).Position);

        node.Data.Copies.FreeBytes = () => Reserve + (RoomForOne / 2);
        (await node.Get("/cluster/backup")).IsProblem(507, "storage-full");
        await Assert.ThrowsAsync<IOException>(() => creator.Check(store, name, key: null, Cancelled));
    }

    [Fact]
    public async Task A_long_log_neither_enlarges_a_backup_nor_needs_room_for_it()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Storage:Reserve", $"{Reserve}"));
        for (var i = 0; i < 50; i++)
        {
            await node.Write("a", $$"""{"text":"{{new string('x', 100_000)}}"}""");
        }

        node.Data.Copies.FreeBytes = () => Reserve + RoomForOne;

        Assert.InRange((await node.Get("/cluster/backup")).Is(200).Bytes.Length, 100_000, 500_000);
    }

    [Fact]
    public async Task A_snapshot_includes_the_history_only_if_disk_space_for_a_backup_remains()
    {
        var world = Own(await AtLevel(ClusterLevel.Newest, new() { Reserve = Reserve }));
        await Rewrite(world, rounds: 10);
        var used = SizeOf(world.Data.Database).Used;
        using var snapshots = world.NewSnapshotCreator();

        Assert.InRange(await SnapshotBytes(room: used + RoomForOne), 10_000_000, used);
        Assert.InRange(await SnapshotBytes(room: used), RoomForOne / 2, RoomForOne);
        Assert.Equal(0, await SnapshotBytes(room: RoomForOne / 2));

        world.Data.Copies.FreeBytes = () => Reserve + RoomForOne;
        using var receiver = new StoreWorld();
        receiver.Install(await world.SendSnapshot(receiver), new(new(1), null));
        Assert.Equal(world.Body("d7"), receiver.Body("d7"));
        Assert.Equal([9L * Documents], world.Query("SELECT count(*) FROM versions"));
        Assert.Equal(["things"], receiver.Reader.ReadHistoryStatus(since: _time - 120_000).CutCollections);
        Assert.Empty(world.Reader.ReadHistoryStatus(since: _time - 120_000).CutCollections);

        async Task<long> SnapshotBytes(long room)
        {
            world.Data.Copies.FreeBytes = () => Reserve + room;
            return (await CreateSnapshot(snapshots))?.Bytes ?? 0;
        }
    }

    [Fact]
    public async Task The_history_stops_growing_before_it_takes_the_disk_space_needed_for_a_backup()
    {
        const long Disk = 16 << 20;
        var world = Own(await AtLevel(ClusterLevel.Newest, new() { Reserve = Reserve }));
        await Rewrite(world, rounds: 1, documents: 2_000, bytes: 400);
        world.Storage.Dispose();
        world.Data.Copies.FreeBytes = () => Disk - FileBytes();
        world.OpenStore();

        await Rewrite(world, rounds: 15, documents: 2_000, bytes: 400);

        // Half of the disk without twice the reserve is 7 MiB. The last round adds its entry and its versions before either is trimmed.
        Assert.InRange(FileBytes(), 6 << 20, 10 << 20);
        Assert.True(world.Query("SELECT count(*) FROM versions").Single() >= 2 * 2_000, "the newest versions stay");

        long FileBytes() => SizeOf(world.Data.Database) is var size ? size.Used + size.Unused : 0;
    }

    [Theory]
    [InlineData(1, 100, 0, 900, 400)] // the file may take half of the disk
    [InlineData(2, 100, 0, 800, 200)] // or a third, if backups are encrypted
    [InlineData(2, 400, 0, 600, 100)] // but half, if only snapshots can fit
    [InlineData(1, 100, 700, 200, 700)] // the file is larger already, and removing history would free nothing
    [InlineData(1, 600, 0, 400, long.MaxValue)] // the documents leave no room for a copy
    public void The_history_size_is_capped_to_leave_disk_space_for_a_backup_or_snapshot_unless_neither_could_fit_anyway(
        int copies, long others, long history, long free, long expected)
    {
        var room = new HistoryRoom(new() { Reserve = 0, BackupCopies = copies });

        Assert.Equal(expected, room.Measure(new(others + history, Unused: 0), history, free));
    }

    [Fact]
    public void The_history_size_limit_stays_the_same_when_the_history_grows_into_free_disk_space()
    {
        var room = new HistoryRoom(new() { Reserve = 0 });
        room.Measure(new(Used: 500, Unused: 0), history: 400, freeBytes: 500);

        Assert.Equal(400, room.Measure(new(Used: 550, Unused: 0), history: 450, freeBytes: 450));
    }

    private static DatabaseSize SizeOf(string database)
    {
        using var connection = SqliteConnections.OpenReader(database);
        return DatabaseSize.Of(connection);
    }

    private async Task<WebNode> StartWithHistory(string keep)
    {
        var world = Own(await AtLevel(ClusterLevel.Newest));
        await Rewrite(world, rounds: 10);
        await world.WaitUntilSaved(world.Enqueue(new(new(1), null), null));
        world.Close();
        Directory.Move(world.Path, Path.Combine(Folder, "n1"));
        return await WebNode.StartAlone(Folder, ("Cluster:Name", "test"), ("Storage:Reserve", $"{Reserve}"), ("History:Keep", keep));
    }

    /// <summary>Writes all documents once a minute, so that each version stays in the history, and trims the log.</summary>
    private async Task Rewrite(StoreWorld world, int rounds, int documents = Documents, int bytes = DocumentBytes)
    {
        for (var round = 0; round < rounds; round++)
        {
            var body = Encoding.UTF8.GetBytes($"\"{new string((char)('a' + round), bytes)}\"");
            _time += 60_000;
            var puts = Enumerable.Range(0, documents).Select(i => new Change.Put("things", $"d{i}", null, body));
            await world.Run(new(null, [.. puts]), _time);
            await world.Trim(world.Applied[^1].Position.Index);
        }
    }
}
