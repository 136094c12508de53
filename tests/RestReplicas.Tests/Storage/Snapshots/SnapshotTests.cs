using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Snapshots;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

public sealed class SnapshotTests : StoreTest
{
    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.Newest)]
    public async Task A_snapshot_contains_the_applied_state_and_log_but_no_disk_id_term_or_vote(int level)
    {
        World = new(level: level);
        await World.WaitUntilSaved(
            World.Enqueue(new(new(2), World.State.Disk), null, Noop(1, 1), CommandEntry(1, 2, Put("a")), Noop(2, 3)));
        await World.Save(CommandEntry(2, 4, Put("b")), Noop(3, 5), CommandEntry(3, 6, Put("c")));
        await World.ApplyThrough(4);
        await World.Trim(1);
        using var files = World.NewSnapshotCreator();
        var snapshot = await CreateSnapshot(files);

        Assert.Equal(new Position(new(2), 4), snapshot!.At);
        using var stream = files.Open(snapshot.Id)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        Assert.Equal((snapshot.Bytes, snapshot.Checksum), (bytes.LongLength, Convert.ToHexStringLower(SHA256.HashData(bytes))));
        Assert.Equal(-1, bytes.AsSpan().IndexOf(World.State.Disk.Value.ToByteArray()));
        var file = File(snapshot);
        Assert.Empty(Sql(file, "SELECT only FROM node"));
        Assert.Equal([2, 3, 4], Sql(file, "SELECT idx FROM log"));
        Assert.Equal([4], Sql(file, "SELECT last FROM outcomes"));
        Assert.Equal([1, 3], Sql(file, "SELECT first FROM terms"));
        Assert.Equal([1], Sql(file, "SELECT idx FROM base"));
        Assert.Equal([2], Sql(file, "SELECT count(*) FROM documents"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_snapshot_taken_during_writes_is_consistent()
    {
        const int entries = 3000;
        for (var index = 1; index <= entries; index++)
        {
            var body = BitConverter.GetBytes(index);
            World.Enqueue(null, null, CommandEntry(1, index, new(null, [
                new Change.Put("things", "a", null, body), new Change.Put("things", "b", null, body), new Change.Put("things", $"n{index}", null, body)])));
            World.Storage.Apply(index);
        }

        await Eventually.Holds(() => World.Applied.Count > 50);
        using var files = World.NewSnapshotCreator();
        for (var i = 0; i < 3; i++)
        {
            var snapshot = await CreateSnapshot(files);
            var file = File(snapshot!);
            Assert.Equal([snapshot!.At.Index, snapshot.At.Index], Sql(file, "SELECT idx FROM documents WHERE id IN ('a', 'b')"));
            Assert.Equal([snapshot.At.Index + 2], Sql(file, "SELECT count(*) FROM documents"));
            Assert.Equal(snapshot.At, SnapshotFile.Check(file, snapshot).Applied);
        }

        Assert.Null(World.Failure);
        await Eventually.Holds(() => World.Applied.Count == entries);
    }

    [Fact]
    public async Task A_new_snapshot_replaces_the_previous_snapshot_without_breaking_its_open_stream()
    {
        await World.Run(Put("a"));
        using var files = World.NewSnapshotCreator();
        var first = await CreateSnapshot(files);
        using var stream = files.Open(first!.Id)!;
        await World.Run(Put("b"));
        var second = await CreateSnapshot(files);

        Assert.Null(files.Open(first.Id));
        Assert.Equal([File(second!)], Directory.EnumerateFiles(World.Data.Snapshots));
        Assert.Equal(first.Checksum, Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, Cancelled)));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_failed_snapshot_leaves_no_file()
    {
        await World.Run(Put("a"));
        await World.Run(Put("b"));
        using var files = World.NewSnapshotCreator();
        Assert.NotNull(await CreateSnapshot(files));

        var free = World.Data.Copies.FreeBytes;
        World.Data.Copies.FreeBytes = () => 1 << 20;
        Assert.Null(await CreateSnapshot(files));
        var looks = 0;
        World.Data.Copies.FreeBytes = () => looks++ < 3 ? long.MaxValue : 0;
        await World.Run(new(null, [.. Enumerable.Range(0, 20_000).Select(i => new Change.Put("things", $"n{i}", null, default))]));
        Assert.Null(await CreateSnapshot(files));
        Assert.True(looks > 3);
        World.Data.Copies.FreeBytes = free;
        World.Tamper("UPDATE log SET payload = x'00' WHERE idx = 2");
        Assert.Null(await CreateSnapshot(files));

        Assert.Empty(Directory.EnumerateFiles(World.Data.Snapshots));
        Assert.Null(World.Failure);
        await World.Run(Put("c"));
    }

    [Fact]
    public async Task A_restart_removes_the_snapshot_files_of_the_previous_process()
    {
        await World.Run(Put("a"));
        using (var files = World.NewSnapshotCreator())
        {
            await CreateSnapshot(files);
            await System.IO.File.WriteAllTextAsync(Path.Combine(World.Data.Snapshots, $"{Guid.NewGuid():N}.db"), "?", Cancelled);
        }

        World.Reopen();
        Assert.Empty(Directory.EnumerateFiles(World.Data.Snapshots));
    }

    [Fact]
    public async Task Concurrent_snapshot_requests_all_complete_and_leave_one_snapshot_file()
    {
        await World.Run(Put("a"));
        using var files = World.NewSnapshotCreator();
        var answers = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => CreateSnapshot(files)));
        Assert.NotNull(answers[^1]);
        Assert.Single(Directory.EnumerateFiles(World.Data.Snapshots));
    }

    private string File(Snapshot snapshot) => Path.Combine(World.Data.Snapshots, $"{snapshot.Id:N}.db");

    private static List<long> Sql(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False");
        return [.. Dapper.SqlMapper.Query<long>(connection, sql)];
    }
}
