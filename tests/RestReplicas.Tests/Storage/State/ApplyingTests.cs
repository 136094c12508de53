using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.State;

public sealed class ApplyingTests : StoreTest
{
    private const long Day = 24 * 3_600_000;

    /// <summary>The last level that records idempotency keys in the table <c>idempotency</c>.</summary>
    private const int KeysInTable = ClusterLevel.HashedVotes;

    [Fact]
    public async Task A_deleted_document_is_not_found_when_another_document_reuses_its_row_number()
    {
        await World.Run(Put("a", "1"));
        await World.Run(Delete("a"));
        Assert.Equal(ChangeResult.Created, Result(await World.Run(Put("b", "2"))));
        Assert.Equal([1], World.Query("SELECT number FROM documents"));
        Assert.Equal(new Outcome.NotFound(0), await World.Run(Delete("a")));
        Assert.Equal(ChangeResult.Created, Result(await World.Run(Put("a", "3"))));
        Assert.Equal(ChangeResult.Replaced, Result(await World.Run(Put("b", "4"))));
        Assert.Equal(("3", "4"), (World.Body("a"), World.Body("b")));
    }

    [Fact]
    public async Task No_log_entry_is_applied_before_it_is_saved()
    {
        await World.Save(Noop(1, 1));
        World.Storage.Apply(3);
        await Eventually.Holds(() => World.Applied.Count == 1);
        await World.Save(CommandEntry(1, 2, Put("a")));
        await Eventually.Holds(() => World.Applied.Count == 2);
        Assert.Equal(2, World.Reader.Get("things", "a").Applied.Index);
    }

    [Fact]
    public async Task Only_client_commands_get_a_stored_outcome_but_every_log_entry_advances_the_applied_position()
    {
        var configuration = new ClusterConfiguration(new(Guid.NewGuid()), [new(new("n1"), World.State.Disk)])
        {
            Level = ClusterLevel.Newest,
        };
        await World.SaveAndApply(
            Entry.Create(new(new(1), 1), EntryKind.Configuration, 1, configuration.Encode()), Noop(2, 2), CommandEntry(2, 3, Put("a")));
        Assert.Equal([true, true, false], World.Applied.Select(a => a.Outcome is null));
        Assert.Equal(new Position(new(2), 3), World.ReopenAndGetState().Applied);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Applying_resumes_at_the_last_applied_entry_after_a_restart()
    {
        World = new(new() { UnappliedBytes = 0 });
        await World.Save([.. Enumerable.Range(1, 3000).Select(i => CommandEntry(1, i, Put($"d{i}", new string('x', 1000))))]);
        await World.ApplyThrough(1000);
        Assert.Equal(1000, World.ReopenAndGetState().Applied.Index);
        await World.ApplyThrough(3000);
        Assert.Equal(Enumerable.Range(1, 3000).Select(i => (long)i), World.Applied.Select(a => a.Position.Index));
        Assert.Equal(3000, World.Reader.Collections().Collections.Single().Count);
    }

    [Fact]
    public async Task Entries_that_take_long_to_apply_are_split_into_several_transactions()
    {
        // The clock is read when a transaction begins, and after each entry; each time 10 ms have passed, of the 20 that it may take.
        World = new(time: new AutoAdvancingClock());
        await World.SaveAndApply([.. Enumerable.Range(1, 6).Select(i => CommandEntry(1, i, Put($"d{i}")))]);
        Assert.Equal([1, 2, 3, 4, 5, 6], World.Applied.Select(a => a.Position.Index));
        Assert.Equal([2, 4, 6], World.Digests.Select(d => d.Index)); // of the state that each of them left
    }

    [Theory]
    [InlineData((byte)EntryKind.Command)]
    [InlineData((byte)9)]
    public async Task A_log_entry_of_an_unknown_kind_or_format_stops_the_node(byte kind)
    {
        await World.Save(CommandEntry(1, 1, Put("a")), Entry.Create(new(new(1), 2), (EntryKind)kind, 2, new byte[] { 200, 1, 2 }));
        World.Storage.Apply(2);
        await Eventually.Holds(() => World.Failure is InvariantBrokenException);
        Assert.Empty(World.Applied);
        Assert.Equal(0, World.ReopenAndGetState().Applied.Index);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(ClusterLevel.HashedVotes)]
    [InlineData(ClusterLevel.Newest)]
    public async Task A_write_computed_from_an_outdated_document_version_is_refused_and_its_idempotency_key_stays_unused(int level)
    {
        World = new(level: level);
        await World.Run(Put("a", "1"));
        await World.Run(Put("a", "2"));
        var (first, second) = (new Position(new(1), 1), new Position(new(1), 2));
        Assert.Equal(new Outcome.Stale(0), await World.Run(Put("a", "3", new Condition.Unchanged(first), Key("k"))));
        Assert.Equal(new Outcome.Stale(0), await World.Run(Put("a", "3", new Condition.Unchanged(null), Key("k"))));
        Assert.Equal(new Outcome.Stale(0), await World.Run(Put("b", "3", new Condition.Unchanged(first), Key("k"))));
        Assert.False(IsRecorded("k"));
        Assert.IsType<Outcome.Done>(await World.Run(Put("a", "3", new Condition.Unchanged(second), Key("k"))));
        Assert.IsType<Outcome.Replayed>(await World.Run(Put("a", "3", new Condition.Unchanged(second), Key("k"))));
        Assert.IsType<Outcome.Done>(await World.Run(Put("b", "3", new Condition.Unchanged(null))));
        Assert.Equal("3", World.Body("a"));
    }

    [Theory]
    [InlineData(ClusterLevel.HashedVotes)]
    [InlineData(ClusterLevel.Newest)]
    public async Task A_failed_patch_or_precondition_is_stored_under_its_idempotency_key_only_if_the_document_is_still_unchanged(int level)
    {
        World = new(level: level);
        await World.Run(Put("a", "1"));
        var version = new Position(new(1), 1);
        var fault = new PatchError(PatchErrorKind.TestFailed, 3, "/a");
        Assert.Equal(new Outcome.PatchFailed(0, version, fault), await World.Run(Refused("a", version, new Refusal.PatchFailed(fault), Key("k1"))));
        Assert.Equal(new Outcome.PreconditionFailed(0, version), await World.Run(Refused("a", version, new Refusal.PreconditionFailed(), Key("k2"))));
        Assert.Equal(new Outcome.PreconditionFailed(0, null), await World.Run(Refused("b", null, new Refusal.PreconditionFailed())));
        Assert.Equal(new Outcome.NotFound(0), await World.Run(Refused("b", null, new Refusal.NotFound(), Key("k3"))));
        Assert.Equal(new Outcome.Stale(0), await World.Run(Refused("a", null, new Refusal.NotFound(), Key("k4"))));
        Assert.Equal([true, true, true, false], Enumerable.Range(1, 4).Select(i => IsRecorded($"k{i}")));
        Assert.Equal(new Outcome.Replayed(new(new(1), 5), new Outcome.NotFound(0)), await World.Run(Refused("b", null, new Refusal.NotFound(), Key("k3"))));

        static Command Refused(string id, Position? seen, Refusal refusal, IdempotencyKey? key = null) =>
            new(key, [new Change.Check("things", id, new Condition.Unchanged(seen), refusal)]);
    }

    [Theory]
    [InlineData(ClusterLevel.HashedVotes)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Two_entries_with_the_same_idempotency_key_in_one_transaction_take_effect_once(int level)
    {
        World = new(level: level);
        await World.SaveAndApply(
            CommandEntry(1, 1, Put("a", "1", key: Key("k")), level: level), CommandEntry(1, 2, Put("b", "2", key: Key("k")), level: level));
        Assert.IsType<Outcome.Replayed>(World.Applied[1].Outcome);
        Assert.Null(World.Body("b"));
    }

    [Fact]
    public async Task An_expired_idempotency_key_can_be_reused_before_its_row_is_deleted()
    {
        World = new(level: KeysInTable);
        await World.Save(
            [.. Enumerable.Range(1, 6).Select(i => CommandEntry(1, i, Put("a", key: Key($"k{i}")), timestamp: i, KeysInTable))]);
        await World.SaveAndApply(CommandEntry(1, 7, Put("b", key: Key("k6", fingerprint: 2)), timestamp: Day + 1000, KeysInTable));
        Assert.IsType<Outcome.Done>(World.Applied[6].Outcome);
        Assert.Equal([3L, 4L, 5L, 7L], Keys());
    }

    /// <summary>The table is still emptied after an upgrade.</summary>
    [Theory]
    [InlineData(KeysInTable)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Expired_idempotency_keys_are_deleted_a_few_at_a_time(int level)
    {
        World = new(level: KeysInTable);
        await World.RunAll([.. Enumerable.Range(1, 10).Select(i => Put($"d{i}", key: Key($"k{i}")))]);
        await World.RaiseLevel(level);
        await World.SaveAndApply([.. Enumerable.Range(12, 4).Select(i => CommandEntry(1, i, Put("e"), Day + 1000))]);
        Assert.Equal([9L, 10L], Keys());
    }

    [Fact]
    public void The_oldest_idempotency_key_is_evicted_early_when_the_key_limit_is_reached()
    {
        World = new(level: KeysInTable);
        World.Storage.Dispose();
        var digest = new RunningDigest();
        for (var index = 1; index <= 8; index++)
        {
            // A table that was just opened counts what is there.
            using var opened = SqliteConnections.OpenWriter(World.Data.Database, create: false);
            var table = new IdempotencyTable(opened, digest, most: 3);
            table.Forget(now: index);
            Assert.Null(table.Find(Key($"k{index}"), index));
            table.Record(Key($"k{index}"), Noop(1, index), OutcomeCodec.Encode(new Outcome.NotFound(0)).Span);
            Assert.Equal(index - 3 <= 0, table.Find(Key("k1"), index) is not null);
        }

        using var connection = SqliteConnections.OpenWriter(World.Data.Database, create: false);
        Assert.Equal([6L, 7L, 8L], connection.Query<long>("SELECT idx FROM idempotency ORDER BY idx"));
        var last = new IdempotencyTable(connection, digest, most: 3);
        last.Forget(now: 9);
        Assert.Equal(new Outcome.Replayed(new(new(1), 6), new Outcome.NotFound(0)), last.Find(Key("k6"), 9));
        last.Forget(now: Day + 3_600_000);
        last.Forget(now: Day + 3_600_000);
        Assert.Equal(UInt128.Zero, digest.Sum);
    }

    private bool IsRecorded(string key) => World.Level <= KeysInTable
        ? World.Query($"SELECT idx FROM idempotency WHERE key = '{key}'").Count > 0
        : World.Store.Knows(Key(key));

    private List<long> Keys() => World.Query("SELECT idx FROM idempotency ORDER BY idx");

    private static ChangeResult Result(Outcome outcome) => Assert.IsType<Outcome.Done>(outcome).Results.Single();
}
