using Microsoft.Data.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Writer;

public sealed class SavingTests : StoreTest
{
    private static readonly DiskId _someDisk = new(Guid.NewGuid());

    [Fact]
    public void A_new_data_directory_has_an_empty_state_and_a_disk_id_that_survives_a_restart()
    {
        World = new(level: ClusterLevel.First);
        Assert.Equal(new(Term.Zero, 7), World.Store.Log.PositionAt(7)); // of a backup that was there before the disk
        var disk = World.State.Disk;
        Assert.NotEqual(default, disk);
        Assert.Equal(
            (null, Term.Zero, null, Position.Zero, Position.Zero, 0L),
            (World.State.Cluster, World.State.Term, World.State.VotedFor, World.State.Log.Last, World.State.Applied, World.State.LastTimestamp));
        Assert.Equal(disk, World.ReopenAndGetState().Disk);
    }

    [Fact]
    public async Task The_saved_term_vote_log_and_configuration_survive_a_restart()
    {
        var cluster = new ClusterId(Guid.NewGuid());
        var configuration = new ClusterConfiguration(cluster, [new(new("n1"), World.State.Disk)]) { Level = ClusterLevel.Newest };
        var bootstrap = Entry.Create(new(new(2), 1), EntryKind.Configuration, 5, configuration.Encode());
        World.Enqueue(new(new(2), World.State.Disk), null, bootstrap);
        await World.WaitUntilSaved(World.Enqueue(new(new(7), null), null, Noop(7, 2), CommandEntry(7, 3, Put("a"), 99)));
        World.Reopen();
        var state = World.State;
        Assert.Equal((new Term(7), null, cluster), (state.Term, state.VotedFor, state.Cluster));
        Assert.Equal([(1, new Term(2)), (2, new Term(7))], state.Log.Runs);
        Assert.Equal((new Position(new(7), 3), 99L), (state.Log.Last, state.LastTimestamp));
        var (index, kept) = Assert.Single(state.Configurations);
        Assert.Equal((1, cluster, configuration.Voters[0]), (index, kept.Cluster, kept.Voters[0]));
    }

    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.Newest)]
    public async Task State_reported_as_saved_survives_a_crash(int level)
    {
        World = new(new() { Reserve = 0 }, level: level);
        await World.WaitUntilSaved(World.Enqueue(new(new(3), _someDisk), null, Noop(3, 1), CommandEntry(3, 2, Put("a", """{"n":1}"""))));
        await World.ApplyThrough(2);
        await World.Save(CommandEntry(3, 3, Put("b")));

        using var crashed = new StoreWorld(root: World.CopyAsIfCrashed());
        Assert.Equal((new Term(3), _someDisk), (crashed.State.Term, crashed.State.VotedFor));
        Assert.Equal((3L, 2L), (crashed.State.Log.LastIndex, crashed.State.Applied.Index));
        Assert.Equal(("""{"n":1}""", null), (crashed.Body("a"), crashed.Body("b")));
    }

    [Fact]
    public async Task A_crash_during_writes_keeps_all_reported_entries_and_applies_no_entry_partially()
    {
        World = new(new() { CheckpointBytes = 1L << 30, MaxWalBytes = 2L << 30, Reserve = 0 });
        const int documents = 3;
        for (var index = 1; index <= 2000; index++)
        {
            var body = new byte[index];
            World.Enqueue(null, null, CommandEntry(1, index, new(null, [
                .. Enumerable.Range(0, documents).Select(i => new Change.Put("things", $"d{i}", null, body))])));
            World.Storage.Apply(index);
        }

        await Eventually.Holds(() => World.Applied.Count > 100);
        var (saved, applied) = (World.Saved.Count, World.Applied.Count);

        // No checkpoint comes between the copies of the two files.
        using var crashed = new StoreWorld(root: World.CopyAsIfCrashed());
        Assert.InRange(crashed.State.Log.LastIndex, saved, 2000);
        Assert.InRange(crashed.State.Applied.Index, applied, crashed.State.Log.LastIndex);
        var (at, items, _) = crashed.List("things", null, 10);
        Assert.Equal(crashed.State.Applied, at);
        Assert.All(items, item => Assert.Equal((at, at.Index), (item.Version, item.Body.Length)));
        Assert.Equal(documents, items.Count);
        Assert.Equal(documents, crashed.Reader.Collections().Collections.Single().Count);
    }

    [Fact]
    public async Task Saves_are_reported_as_complete_in_order_and_exactly_once()
    {
        for (var index = 1; index <= 500; index++)
        {
            World.Enqueue(null, null, Noop(1, index));
        }

        await World.WaitUntilSaved(500);
        Assert.Equal(Enumerable.Range(1, 500).Select(i => (long)i), World.Saved);
    }

    [Fact]
    public void Saves_queued_together_share_one_transaction_and_fail_together()
    {
        World.Close();
        World.Open(start: false);
        World.Enqueue(new(new(1), null), null, Noop(1, 1));
        World.Enqueue(null, null, Noop(1, 2));

        // The third save fails, so the earlier saves in the same transaction fail too.
        World.Enqueue(new(Term.Zero, null), null, Noop(1, 3));
        World.Start();
        Assert.True(SpinWait.SpinUntil(() => World.Failure is not null, TimeSpan.FromSeconds(60)));
        Assert.Empty(World.Saved);
        World.Reopen();
        Assert.Equal((Term.Zero, 0), (World.State.Term, World.State.Log.LastIndex));
    }

    [Theory]
    [InlineData(ClusterLevel.HashedVotes, "k")]
    [InlineData(ClusterLevel.Newest, null)] // the entry has only the key's hash
    public async Task Conflicting_log_entries_are_replaced_and_their_commands_are_saved_to_a_file(int level, string? key)
    {
        World = new(level: level);
        var lost = CommandEntry(2, 4, Put("lost", "{\n\"n\": 1.0}", key: Key("k")), level: level);
        await World.Save(Noop(1, 1), CommandEntry(1, 2, Put("kept")), Noop(2, 3), lost, CommandEntry(3, 5, Delete("gone")));
        await World.WaitUntilSaved(World.Enqueue(new(new(4), null), removeFrom: 3, Noop(4, 3)));
        var lines = await File.ReadAllLinesAsync(Path.Combine(World.Data.RolledBack, "2.4.jsonl"), TestContext.Current.CancellationToken);
        Assert.Equal(2, lines.Length);
        using var first = JsonDocument.Parse(lines[0]);
        Assert.Equal("2.4", first.RootElement.GetProperty("position").GetString());
        Assert.Equal(key, first.RootElement.TryGetProperty("idempotencyKey", out var shown) ? shown.GetString() : null);
        Assert.Equal("{\n\"n\": 1.0}", first.RootElement.GetProperty("changes")[0].GetProperty("body").GetString());
        using var second = JsonDocument.Parse(lines[1]);
        Assert.Equal("delete", second.RootElement.GetProperty("changes")[0].GetProperty("change").GetString());

        Assert.Equal([new(new(1), 2), new(new(4), 3)], World.Store.Log.ReadEntries(2, 9, 1 << 20).Select(e => e.Position));
        Assert.Equal([(1, new Term(1)), (3, new Term(4))], World.ReopenAndGetState().Log.Runs);
    }

    [Fact]
    public async Task Log_truncation_succeeds_even_if_the_discarded_entries_cannot_be_saved_to_a_file()
    {
        Directory.Delete(World.Data.RolledBack);
        await World.Save(CommandEntry(1, 1, Put("a")));
        await World.WaitUntilSaved(World.Enqueue(null, removeFrom: 1, Noop(2, 1)));
        Assert.Null(World.Failure);
        Assert.Equal(new Position(new(2), 1), Assert.Single(World.Store.Log.ReadEntries(1, 9, 1)).Position);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_full_disk_fails_the_save_and_keeps_all_earlier_entries()
    {
        World = new(new() { MaxDatabaseBytes = 200_000, Reserve = 0 });
        var entries = 0;
        while (World.Failure is null && entries < 1000)
        {
            await World.TrySave(CommandEntry(1, ++entries, Put("a", new string('x', 10_000))));
        }

        const int full = 13;
        Assert.Equal(full, Assert.IsType<SqliteException>(World.Failure).SqliteErrorCode);
        World.Enqueue(null, null, Noop(1, 2000));
        var saved = World.Saved.Count;
        Assert.Equal(entries - 1, saved);
        Assert.NotEqual(0, saved);
        World.Reopen();
        Assert.Equal(saved, World.State.Log.LastIndex);
        Assert.Equal(saved, World.Saved.Count);
    }

    [Fact]
    public async Task Saving_a_lower_term_stops_the_store_with_an_error_and_keeps_the_stored_term_and_vote()
    {
        await World.WaitUntilSaved(World.Enqueue(new(new(5), _someDisk), null));
        World.Enqueue(new(new(4), null), null);
        await Eventually.Holds(() => World.Failure is InvariantBrokenException);
        World.Reopen();
        Assert.Equal((new Term(5), _someDisk), (World.State.Term, World.State.VotedFor));
    }

    [Fact]
    public async Task Truncating_an_applied_entry_stops_the_store_with_an_error_and_keeps_the_entry()
    {
        await World.SaveAndApply(Noop(1, 1), Noop(1, 2));
        World.Enqueue(null, removeFrom: 2, Noop(2, 2));
        await Eventually.Holds(() => World.Failure is InvariantBrokenException);
        Assert.Equal(new Term(1), World.Store.Log.ReadEntries(2, 2, 1)[0].Term);
    }

    [Fact]
    public async Task ReadEntries_returns_whole_entries_within_the_byte_limit_but_at_least_one()
    {
        var entries = Enumerable.Range(1, 10).Select(i => CommandEntry(1, i, Put("a", new string('x', 1000)))).ToArray();
        await World.Save(entries);
        var size = entries[0].Payload.Length;
        Assert.Equal([2, 3, 4], World.Store.Log.ReadEntries(2, 10, (3 * size) + 1).Select(e => e.Index));
        Assert.Equal([2], World.Store.Log.ReadEntries(2, 10, 1).Select(e => e.Index));
        Assert.Equal([9, 10], World.Store.Log.ReadEntries(9, 99, 1 << 20).Select(e => e.Index));
        Assert.Empty(World.Store.Log.ReadEntries(11, 99, 1 << 20));
        var read = World.Store.Log.ReadEntries(1, 1, 1)[0];
        Assert.True(read.IsIntact && read.Payload.Span.SequenceEqual(entries[0].Payload.Span));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_WAL_file_stays_within_its_size_limit()
    {
        World = new(new() { CheckpointBytes = 1 << 20, MaxWalBytes = 2 << 20 }, isChecked: false);
        for (var index = 1; index <= 2000; index++)
        {
            World.Enqueue(null, null, CommandEntry(1, index, Put($"d{index % 50}", new string('x', 20_000))));
            if (index % 20 == 0)
            {
                await World.WaitUntilSaved(index);
                await World.ApplyThrough(index);
                await World.WaitForBudget();
            }
        }

        // 80 MB went through the WAL. One transaction may overshoot the bound.
        Assert.InRange(new FileInfo(World.Data.Database + "-wal").Length, 1 << 20, 8 << 20);
        Assert.Equal(50, World.Reader.Collections().Collections[0].Count);
    }

    [Fact]
    public async Task The_WAL_checkpoint_thread_has_a_lower_priority_than_the_writer_thread()
    {
        Needs.Linux("give a thread a priority of its own");
        const int lowest = 19; // the test itself may have been started with it
        await Eventually.Holds(() => (Niceness("checkpoint"), Niceness("storage")) is ([_, ..] copying, [_, ..] writing)
                && copying.TrueForAll(n => n == lowest || n > writing.Max()));
    }

    /// <summary>Returns the nice values of this process's threads of that name (proc_pid_stat(5): the 17th value after the name).</summary>
    private static List<int> Niceness(string thread)
    {
        var found = new List<int>();
        foreach (var task in Directory.GetDirectories("/proc/self/task"))
        {
            try
            {
                var stat = File.ReadAllText(Path.Combine(task, "stat")).Split($" ({thread}) ");
                found.AddRange(stat.Skip(1).Select(values => int.Parse(values.Split(' ')[16], CultureInfo.InvariantCulture)));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return found;
    }
}
