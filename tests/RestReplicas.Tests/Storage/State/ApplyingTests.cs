using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.State;

public sealed class ApplyingTests
{
    private const long Day = 24 * 3_600_000;

    [Fact]
    public async Task A_row_that_another_document_got_is_not_taken_for_the_first_ones()
    {
        using var world = new StoreWorld();
        await world.Run(Put("a", "1"));
        await world.Run(Delete("a"));
        Assert.Equal(ChangeResult.Created, Result(await world.Run(Put("b", "2"))));
        Assert.Equal([1], world.Query("SELECT number FROM documents"));
        Assert.Equal(new Outcome.NotFound(0), await world.Run(Delete("a")));
        Assert.Equal(ChangeResult.Created, Result(await world.Run(Put("a", "3"))));
        Assert.Equal(ChangeResult.Replaced, Result(await world.Run(Put("b", "4"))));
        Assert.Equal(("3", "4"), (world.Body("a"), world.Body("b")));
    }

    [Fact]
    public async Task Nothing_is_applied_before_it_is_saved()
    {
        using var world = new StoreWorld();
        await world.Save(Noop(1, 1));
        world.Store.Apply(3);
        await Eventually.Holds(() => world.Applied.Count == 1);
        await world.Save(Written(1, 2, Put("a")));
        await Eventually.Holds(() => world.Applied.Count == 2);
        Assert.Equal(2, world.Reader.Get("things", "a").Applied.Index);
    }

    [Fact]
    public async Task Only_commands_have_outcomes_and_all_entries_move_the_position()
    {
        using var world = new StoreWorld();
        var configuration = new ClusterConfiguration(new(Guid.NewGuid()), [new(new("n1"), world.State.Disk)]);
        await world.Save(
            Entry.Create(new(new(1), 1), EntryKind.Configuration, 1, configuration.Encode()), Noop(2, 2), Written(2, 3, Put("a")));
        await world.ApplyThrough(3);
        Assert.Equal([true, true, false], world.Applied.Select(a => a.Outcome is null));
        world.Reopen();
        Assert.Equal(new Position(new(2), 3), world.State.Applied);
    }

    [Fact]
    public async Task Applying_goes_on_after_a_restart_where_it_was()
    {
        using var world = new StoreWorld(new() { UnappliedBytes = 0 });
        await world.Save([.. Enumerable.Range(1, 3000).Select(i => Written(1, i, Put($"d{i}", new string('x', 1000))))]);
        await world.ApplyThrough(1000);
        world.Reopen();
        Assert.Equal(1000, world.State.Applied.Index);
        await world.ApplyThrough(3000);
        Assert.Equal(Enumerable.Range(1, 3000).Select(i => (long)i), world.Applied.Select(a => a.Position.Index));
        Assert.Equal(3000, world.Reader.Collections().Collections.Single().Count);
    }

    [Fact]
    public async Task What_takes_long_to_apply_is_applied_in_several_transactions()
    {
        // The clock is read when a transaction begins, and after each entry; each time 10 ms have passed, of the 20 that it may take.
        using var world = new StoreWorld(time: new SlowTime());
        await world.Save([.. Enumerable.Range(1, 6).Select(i => Written(1, i, Put($"d{i}")))]);
        await world.ApplyThrough(6);
        Assert.Equal([1, 2, 3, 4, 5, 6], world.Applied.Select(a => a.Position.Index));
        Assert.Equal([2, 4, 6], world.Digests.Select(d => d.Index)); // of the state that each of them left
    }

    [Theory]
    [InlineData((byte)EntryKind.Command)]
    [InlineData((byte)9)]
    public async Task An_entry_of_an_unknown_kind_or_format_stops_the_node(byte kind)
    {
        using var world = new StoreWorld();
        await world.Save(Written(1, 1, Put("a")), Entry.Create(new(new(1), 2), (EntryKind)kind, 2, new byte[] { 200, 1, 2 }));
        world.Store.Apply(2);
        await Eventually.Holds(() => world.Failure is InvariantBrokenException);
        Assert.Empty(world.Applied);
        world.Reopen();
        Assert.Equal(0, world.State.Applied.Index);
    }

    [Fact]
    public async Task What_was_computed_from_another_state_is_no_outcome_and_leaves_no_record()
    {
        using var world = new StoreWorld();
        await world.Run(Put("a", "1"));
        await world.Run(Put("a", "2"));
        var (first, second) = (new Position(new(1), 1), new Position(new(1), 2));
        Assert.Equal(new Outcome.Stale(0), await world.Run(Put("a", "3", new Condition.Unchanged(first), Key("k"))));
        Assert.Equal(new Outcome.Stale(0), await world.Run(Put("a", "3", new Condition.Unchanged(null), Key("k"))));
        Assert.Equal(new Outcome.Stale(0), await world.Run(Put("b", "3", new Condition.Unchanged(first), Key("k"))));
        Assert.Empty(Keys(world));
        Assert.IsType<Outcome.Done>(await world.Run(Put("a", "3", new Condition.Unchanged(second), Key("k"))));
        Assert.IsType<Outcome.Replayed>(await world.Run(Put("a", "3", new Condition.Unchanged(second), Key("k"))));
        Assert.IsType<Outcome.Done>(await world.Run(Put("b", "3", new Condition.Unchanged(null))));
        Assert.Equal("3", world.Body("a"));
    }

    [Fact]
    public async Task A_refusal_that_the_leader_computed_is_the_outcome_where_it_is_still_true()
    {
        using var world = new StoreWorld();
        await world.Run(Put("a", "1"));
        var version = new Position(new(1), 1);
        var fault = new PatchError(PatchErrorKind.TestFailed, 3, "/a");
        Assert.Equal(new Outcome.PatchFailed(0, version, fault), await world.Run(Refused("a", version, new Refusal.PatchFailed(fault), Key("k1"))));
        Assert.Equal(new Outcome.PreconditionFailed(0, version), await world.Run(Refused("a", version, new Refusal.PreconditionFailed(), Key("k2"))));
        Assert.Equal(new Outcome.PreconditionFailed(0, null), await world.Run(Refused("b", null, new Refusal.PreconditionFailed())));
        Assert.Equal(new Outcome.NotFound(0), await world.Run(Refused("b", null, new Refusal.NotFound(), Key("k3"))));
        Assert.Equal(new Outcome.Stale(0), await world.Run(Refused("a", null, new Refusal.NotFound(), Key("k4"))));
        Assert.Equal([2L, 3L, 5L], Keys(world));
        Assert.Equal(new Outcome.Replayed(new(new(1), 5), new Outcome.NotFound(0)), await world.Run(Refused("b", null, new Refusal.NotFound(), Key("k3"))));

        static Command Refused(string id, Position? seen, Refusal refusal, IdempotencyKey? key = null) =>
            new(key, [new Change.Check("things", id, new Condition.Unchanged(seen), refusal)]);
    }

    [Fact]
    public async Task Both_copies_of_a_request_in_flight_at_once_take_effect_once()
    {
        using var world = new StoreWorld();
        await world.Save(Written(1, 1, Put("a", "1", key: Key("k"))), Written(1, 2, Put("b", "2", key: Key("k"))));
        await world.ApplyThrough(2);
        Assert.IsType<Outcome.Replayed>(world.Applied[1].Outcome);
        Assert.Null(world.Body("b"));
    }

    [Fact]
    public async Task An_expired_key_is_free_even_where_it_is_not_forgotten_yet()
    {
        using var world = new StoreWorld();
        await world.Save([.. Enumerable.Range(1, 6).Select(i => Written(1, i, Put("a", key: Key($"k{i}")), timestamp: i))]);
        await world.Save(Written(1, 7, Put("b", key: Key("k6", fingerprint: 2)), timestamp: Day + 1000));
        await world.ApplyThrough(7);
        Assert.IsType<Outcome.Done>(world.Applied[6].Outcome);
        Assert.Equal([3L, 4L, 5L, 7L], Keys(world));
    }

    [Fact]
    public async Task Expired_keys_are_forgotten_a_few_at_a_time()
    {
        using var world = new StoreWorld();
        await world.Save([.. Enumerable.Range(1, 14).Select(i => i <= 10 ? Written(1, i, Put($"d{i}", key: Key($"k{i}")), timestamp: i) : Written(1, i, Put("e"), Day + 1000))]);
        await world.ApplyThrough(14);
        Assert.Equal([9L, 10L], Keys(world));
    }

    [Fact]
    public void Beyond_a_number_of_keys_the_oldest_is_forgotten_before_its_time()
    {
        using var world = new StoreWorld();
        world.Store.Dispose();
        var digest = new RunningDigest();
        for (var index = 1; index <= 8; index++)
        {
            // A table that was just opened counts what is there.
            using var opened = SqliteConnections.OpenWriter(world.Data.Database, create: false);
            var table = new IdempotencyTable(opened, digest, most: 3);
            table.Forget(now: index);
            Assert.Null(table.Find(Key($"k{index}"), index));
            table.Record(Key($"k{index}"), Noop(1, index), OutcomeCodec.Encode(new Outcome.NotFound(0)).Span);
            Assert.Equal(index - 3 <= 0, table.Find(Key("k1"), index) is not null);
        }

        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        Assert.Equal([6L, 7L, 8L], connection.Query<long>("SELECT idx FROM idempotency ORDER BY idx"));
        var last = new IdempotencyTable(connection, digest, most: 3);
        last.Forget(now: 9);
        Assert.Equal(new Outcome.Replayed(new(new(1), 6), new Outcome.NotFound(0)), last.Find(Key("k6"), 9));
        last.Forget(now: Day + 3_600_000);
        last.Forget(now: Day + 3_600_000);
        Assert.Equal(UInt128.Zero, digest.Sum);
    }

    private static List<long> Keys(StoreWorld world) => world.Query("SELECT idx FROM idempotency ORDER BY idx");

    private static ChangeResult Result(Outcome outcome) => Assert.IsType<Outcome.Done>(outcome).Results.Single();
}
