using RestReplicas.Storage.Log;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Writer;

public sealed class TrimmingTests : StoreTest
{
    private static readonly string _body = new('x', 1000);

    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Trimming_the_log_removes_entries_and_their_outcomes_but_remembers_their_terms(int level)
    {
        World = new(level: level);
        await World.SaveAndApply(
            Noop(1, 1), CommandEntry(1, 2, Put("a"), 70), Noop(3, 3), CommandEntry(3, 4, Put("b"), 80), CommandEntry(3, 5, Put("c"), 90));
        await World.Trim(3);

        Assert.Equal([4, 5], World.Query("SELECT idx FROM log"));
        Assert.Equal([5], World.Query("SELECT last FROM outcomes"));
        Assert.Equal([(1, new Term(1)), (3, new Term(3))], World.ReopenAndGetState().Log.Runs);
        Assert.Equal((3L, 5L, 90L), (World.State.Log.Base, World.State.Log.LastIndex, World.State.LastTimestamp));
        Assert.Empty(World.Store.Log.ReadEntries(3, 5, 1 << 20));
        Assert.Equal([4, 5], World.Store.Log.ReadEntries(4, 5, 1 << 20).Select(e => e.Index));
    }

    [Fact]
    public async Task A_fully_trimmed_log_keeps_its_last_position_and_accepts_new_entries()
    {
        await World.SaveAndApply(Noop(1, 1), CommandEntry(4, 2, Put("a"), 70));
        await World.Trim(2);

        Assert.Empty(World.Query("SELECT idx FROM log"));
        Assert.Equal(
            (2L, new Position(new(4), 2), 70L), (World.ReopenAndGetState().Log.Base, World.State.Log.Last, World.State.LastTimestamp));
        await World.SaveAndApply(CommandEntry(4, 3, Put("b")), Noop(5, 4));
        Assert.Equal([(1, new Term(1)), (2, new Term(4)), (4, new Term(5))], World.ReopenAndGetState().Log.Runs);
        Assert.Equal("{}", World.Body("b"));
    }

    [Fact]
    public async Task Entries_are_not_trimmed_until_they_are_applied()
    {
        await World.Save(Noop(1, 1), Noop(1, 2), Noop(1, 3));
        await World.ApplyThrough(2);
        World.Store.Trim(3);
        await Eventually.Holds(() => World.Query("SELECT idx FROM base").Single() == 2);
        Assert.Equal([3], World.Query("SELECT idx FROM log"));
        await World.ApplyThrough(3);
        await Eventually.Holds(() => World.Query("SELECT idx FROM base").Single() == 3);
    }

    [Fact]
    public async Task Trimming_the_log_keeps_the_cluster_configuration_of_a_trimmed_entry()
    {
        var cluster = new ClusterId(Guid.NewGuid());
        Entry Configured(long index, params string[] voters) => Entry.Create(
            new(new(1), index),
            EntryKind.Configuration,
            index,
            new ClusterConfiguration(cluster, [.. voters.Select(name => new Voter(new(name), new(Guid.NewGuid())))])
            {
                Level = ClusterLevel.Newest,
            }.Encode());
        await World.SaveAndApply(Configured(1, "n1"), Configured(2, "n1", "n2"), Noop(1, 3), Configured(4, "n1", "n2", "n3"), Noop(1, 5));
        await World.Trim(3);
        Assert.Equal([(2L, 2), (4, 3)], Voters(World.ReopenAndGetState()));
        await World.Trim(5);
        Assert.Equal([(4L, 3)], Voters(World.ReopenAndGetState()));
        Assert.Equal(cluster, World.State.Cluster);

        static IEnumerable<(long, int)> Voters(StartState state) => state.Configurations.Select(c => (c.Index, c.Configuration.Voters.Count));
    }

    [Fact]
    public async Task An_early_write_shows_in_the_log_and_after_trimming_in_its_document()
    {
        await World.SaveAndApply(
            Noop(2, 1), CommandEntry(2, 2, Put("a")), CommandEntry(2, 3, Put("b")), CommandEntry(2, 4, Put("a")), Noop(3, 5));
        Assert.False(World.Reader.HasWriteBefore(2));
        Assert.True(World.Reader.HasWriteBefore(3));

        await World.Trim(4);

        Assert.False(World.Reader.HasWriteBefore(3));
        Assert.True(World.Reader.HasWriteBefore(4));
    }

    [Fact]
    public async Task A_trimmed_log_position_is_reported_as_Forgotten_if_it_was_committed_and_as_Lost_otherwise()
    {
        await World.SaveAndApply(
            Noop(2, 1), CommandEntry(2, 2, Put("a")), CommandEntry(2, 3, Put("a", "{}", new Condition.Absent())), Noop(3, 4));
        await World.Trim(3);
        Assert.IsType<PositionState.Forgotten>(Fate(2, 3));
        Assert.IsType<PositionState.Lost>(Fate(1, 3));
        Assert.IsType<PositionState.Lost>(Fate(3, 3));
        Assert.IsType<PositionState.Committed>(Fate(3, 4));
        Assert.IsType<PositionState.Unknown>(Fate(3, 5));

        PositionState Fate(long term, long index) => World.Reader.StateOf(new(new(term), index));
    }

    [Fact]
    public async Task A_save_does_not_wait_for_a_long_trim_to_finish()
    {
        var time = new AutoAdvancingClock();
        World = new(time: time);
        await World.SaveAndApply([.. Enumerable.Range(1, 200).Select(index => Noop(1, index))]);
        World.WaitUntilIdle(); // that reads the clock, too

        // The clock is read when a transaction begins, and after each 64 entries in it; each time 10 ms have passed.
        var savedBeforeNext = new List<bool>();
        long ticket = 0;
        time.OnRead = reads =>
        {
            if (reads == 2)
            {
                ticket = World.Enqueue(null, null, Noop(1, 201));
            }
            else if (reads == 3)
            {
                savedBeforeNext.Add(World.Saved.Contains(ticket));
            }
        };
        await World.Trim(200);
        Assert.Equal([true], savedBeforeNext);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Log_trimming_keeps_the_configured_number_of_bytes_with_only_a_small_excess()
    {
        var options = new StorageOptions { LogWindowBytes = 64 << 10, LogBytes = 256 << 10 };
        World = new(options);
        await Eventually.Holds(() => World.Bounds.Count > 0);
        Assert.Equal(new(0, 0, 0), World.Bounds[^1]);
        await Write(1, 1500);
        await CheckBounds();
        await World.Trim(World.Bounds[^1].Full);
        await Write(1501, 100);
        await CheckBounds();

        World.Reopen();
        await CheckBounds();

        async Task CheckBounds()
        {
            // Wait for the bounds, which the store reports after the applied entries.
            await Eventually.Holds(() => World.Bounds is [.., { } last] && KeptAfter(last.Idle) <= options.LogWindowBytes * 9 / 8);
            var (idle, full, hard) = World.Bounds[^1];
            Assert.InRange(KeptAfter(idle), options.LogWindowBytes, options.LogWindowBytes * 9 / 8);
            Assert.InRange(KeptAfter(full), options.LogBytes, options.LogBytes + (options.LogWindowBytes / 8));
            Assert.True(KeptAfter(hard) >= options.LogBytes * 4 || hard == World.Query("SELECT idx FROM base").Single());
        }
    }

    /// <summary>Outcomes are a sixth of what small documents take, and what is counted at a start is counted in groups.</summary>
    [Theory, Tier(Tier.Full)]
    [InlineData(1500, 0)]
    [InlineData(1000, 12)]
    public async Task After_a_restart_the_log_trim_point_is_computed_accurately_for_small_and_large_entries(int small, int large)
    {
        var options = new StorageOptions { LogWindowBytes = 64 << 10, LogBytes = 256 << 10 };
        var body = new string('x', 20_000);
        World = new(options);
        await Write(1, small, "{}");
        await Write(small + 1, large, body);
        World.Reopen();
        await Eventually.Holds(() => World.Bounds.Count > 0);

        // A mark is at most a step and an entry after where it might be.
        var most = options.LogWindowBytes + (options.LogWindowBytes / 16) + (large > 0 ? body.Length + 200 : 0);
        Assert.InRange(KeptAfter(World.Bounds[^1].Idle), options.LogWindowBytes, most);
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_database_file_stops_growing_when_the_log_and_the_history_are_trimmed()
    {
        World = new(new() { LogWindowBytes = 64 << 10, LogBytes = 64 << 10, History = new() { Bytes = 64 << 10 } });
        long next = 1;
        async Task Round()
        {
            await Write(next, 500);
            next += 500;
            await World.Trim(next - 100);
        }

        await Round();
        await Round();
        var pages = World.Query("PRAGMA page_count").Single();
        for (var i = 0; i < 5; i++)
        {
            await Round();
        }

        Assert.InRange(World.Query("PRAGMA page_count").Single(), 1, pages + (pages / 4));
    }

    private long KeptAfter(long index) => World.Query(
        $"""
        SELECT sum(length(l.payload) + 48 + (
            SELECT length(outcomes) / (last - first + 1) FROM outcomes WHERE last >= l.idx ORDER BY last LIMIT 1))
        FROM log l WHERE l.idx > {index}
        """).Single();

    private async Task Write(long first, int count, string? body = null)
    {
        // The same few documents over and over: only the log grows.
        await World.Save([.. Enumerable.Range(0, count).Select(i => CommandEntry(1, first + i, Put($"d{i % 10}", body ?? _body)))]);
        await World.ApplyThrough(first + count - 1);
    }
}
