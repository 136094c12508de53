using RestReplicas.Storage.History;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Tests.Storage.History;

/// <summary>Which states are moments from <see cref="ClusterLevel.ExactUndo"/> on, and how long a deletion can be undone.</summary>
[Tier(Tier.Full)]
public sealed class RestorePointTests
{
    private const long Hour = 3_600_000;
    private const int LastWithGaps = ClusterLevel.AllVersions - 1;

    /// <summary>Restarts in between show that the counts of entries are saved.</summary>
    [Theory]
    [InlineData(1, LastWithGaps)]
    [InlineData(2, LastWithGaps)]
    [InlineData(1, ClusterLevel.AllVersions)]
    public async Task Each_10_seconds_have_a_restore_point_and_while_versions_are_left_out_so_do_batches_and_rare_writes(
        int seed, int level)
    {
        var random = new Random(seed);
        using var world = await StoreWorld.AtLevel(level, new() { History = new() { Keep = TimeSpan.FromDays(3650) } });
        var ofClients = new List<long>();
        List<long> expected = [1];
        var index = 1L;
        var time = 0L;
        for (var run = 0; run < 25; run++)
        {
            var pause = (long[])[1, 30, 95, 105, 3000, 25_000];
            var step = pause[random.Next(pause.Length)];
            var entries = new List<Entry>();
            for (var left = random.Next(1, step > 1000 ? 3 : 130); left > 0; left--)
            {
                var interval = (time + step) / 10_000;
                var isQuiet = ofClients.Count(other => other == interval - 1) <= 100 && ofClients.Count(other => other == interval) <= 100;
                var command = Draw(random);
                index++;
                if (interval > time / 10_000 || (level == LastWithGaps && (isQuiet || command.Kind != CommandKind.Plain)))
                {
                    expected.Add(index);
                }

                if (command.Changes[0] is Change.Put)
                {
                    ofClients.Add(interval);
                }

                time += step;
                entries.Add(StoreWorld.CommandEntry(1, index, command, time));
            }

            await world.SaveAndApply([.. entries]);
            world.Reopen();
        }

        Assert.Equal(expected, world.Query("SELECT idx FROM moments UNION ALL SELECT idx FROM brief_moments ORDER BY 1"));
        Assert.InRange(expected.Count, level == LastWithGaps ? 100 : 5, index - 100); // both quiet and busy times were tried
    }

    [Fact]
    public async Task Only_the_newest_restore_points_of_batch_writes_are_kept_while_those_of_bulk_writes_by_filter_do_not_age_out()
    {
        using var world = await StoreWorld.AtLevel(LastWithGaps, new() { History = new() { BriefRestorePoints = 5 } });
        for (var index = 2; index <= 22; index++)
        {
            await world.Run(StoreWorld.Put("a") with { Kind = index == 4 ? CommandKind.BulkChange : CommandKind.Batch }, index);
        }

        await Eventually.Holds(() => world.Query("SELECT idx FROM brief_moments") is [18, 19, 20, 21, 22]);
        Assert.Equal([1, 4], world.Query("SELECT idx FROM moments"));
    }

    [Theory]
    [InlineData(ClusterLevel.History, false, false)]
    [InlineData(ClusterLevel.History, true, true)]
    [InlineData(ClusterLevel.ExactUndo, false, false)]
    [InlineData(ClusterLevel.ExactUndo, false, true)]
    [InlineData(ClusterLevel.ExactUndo, true, true)]
    public async Task Deleted_documents_are_exempt_from_the_default_history_size_limit_for_a_day(
        int level, bool isEmptying, bool reusesIds)
    {
        var options = new HistoryOptions { LeastDefaultBytes = 5000 };
        using var world = await StoreWorld.AtLevel(level, new() { History = options with { Bytes = 1 << 30 } });
        var body = Encoding.UTF8.GetBytes(new string('1', 1000));
        var ids = Enumerable.Range(0, 20).Select(i => $"d{i}").ToList();
        var quiet = new Change.Put("quiet", "a", null, body);
        await world.Run(new(null, [.. ids.Select(id => new Change.Put("things", id, null, body)), quiet]), 1);
        await world.Run(new(null, [quiet]), Hour);
        Change[] deletion = isEmptying
            ? [new Change.DeleteAll("things", KeepsIndexes: true)]
            : [.. ids.Select(id => new Change.Delete("things", id, null))];
        await world.Run(new(null, deletion), 2 * Hour);
        if (reusesIds)
        {
            await world.Run(new(null, [.. ids.Select(id => new Change.Put("things", id, null, body))]), 2 * Hour);
        }

        await world.Run(StoreWorld.Put("later"), 30 * Hour);
        world.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        var history = new StateMachine(connection, options).History;

        Trim(history, now: 25 * Hour);
        Assert.Equal([1, 20], world.Query("SELECT count(*) FROM versions GROUP BY collection ORDER BY collection"));

        history.Load();
        Trim(history, now: 27 * Hour);
        Assert.Equal([1], world.Query("SELECT count(*) FROM versions GROUP BY collection"));
    }

    [Fact]
    public async Task The_history_size_limit_spares_the_old_versions_from_a_recent_batch_that_deleted_a_document()
    {
        var options = new HistoryOptions { LeastDefaultBytes = 5000 };
        using var world = await StoreWorld.AtLevel(ClusterLevel.Newest, new() { History = options with { Bytes = 1 << 30 } });
        var body = Encoding.UTF8.GetBytes(new string('1', 1 << 20));
        var puts = Enumerable.Range(0, 6).Select(i => new Change.Put("things", $"d{i}", null, body)).ToList();
        await world.Run(new(null, puts), 1);
        await world.Run(new(null, [.. puts[..5], new Change.Delete("things", "d5", null)]), Hour);
        world.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);

        Trim(new StateMachine(connection, options).History, now: Hour);

        Assert.Equal([6], world.Query("SELECT count(*) FROM versions"));
    }

    [Theory]
    [InlineData("too large")]
    [InlineData("too old")]
    [InlineData("forgotten")]
    public async Task Trimming_the_history_removes_large_versions_a_few_at_a_time_and_keeps_the_stored_size_correct(string reason)
    {
        using var world = await StoreWorld.AtLevel(ClusterLevel.Newest);
        var body = Encoding.UTF8.GetBytes(new string('1', 1 << 20));
        for (var hour = 1; hour <= 11; hour++)
        {
            await world.Run(new(null, [new Change.Put("things", "a", null, body)]), hour * Hour);
        }

        await world.Run(StoreWorld.Delete("a"), 12 * Hour);
        await world.Run(StoreWorld.Put("later"), 20 * Hour);
        world.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        var options = reason switch
        {
            "too large" => new HistoryOptions { Bytes = 1 },
            "too old" => new HistoryOptions { Keep = TimeSpan.FromHours(1) },
            _ => new HistoryOptions(),
        };
        var history = new StateMachine(connection, options).History;
        if (reason == "forgotten")
        {
            history.Forget("things", "a", trail: []);
        }

        foreach (var left in (long[])[7, 3, 0])
        {
            history.Trim(20 * Hour, others: 0);
            Assert.Equal([history.Bytes], world.Query("SELECT sum(bytes) FROM histories"));
            Assert.Equal([left], world.Query("SELECT count(*) FROM versions"));
        }
    }

    private static void Trim(HistoryWriter history, long now)
    {
        while (history.IsDue)
        {
            history.Trim(now, others: 0);
        }
    }

    private static Command Draw(Random random) => random.Next(40) switch
    {
        0 => StoreWorld.Put("a") with { Kind = CommandKind.Batch },
        1 => StoreWorld.Put("a") with { Kind = CommandKind.BulkChange },
        2 or 3 => new(null, [new Change.RemoveHidden("things", "a", new(new(1), 1))]),
        4 or 5 => new(null, [new Change.Check("moments", "-", new Condition.Absent())]),
        _ => StoreWorld.Put("a"),
    };
}
