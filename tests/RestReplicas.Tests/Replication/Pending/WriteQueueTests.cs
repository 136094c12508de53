using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class WriteQueueTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly WriteQueue _queue = new();
    private readonly List<PendingWrite> _timedOut = [];
    private readonly CancellationTokenSource _key = new();
    private long _last;
    private long _applied;
    private TimeSpan _now;

    public void Dispose() => _key.Dispose();

    [Fact]
    public void A_held_write_is_not_proposed_after_its_key_was_revoked()
    {
        var write = Add(documents: 1000);
        Propose(held: IoWork.LargeWrites);

        _key.Cancel();

        Assert.Empty(Propose());
        Assert.Equal([write], _timedOut);
    }

    [Theory]
    [InlineData(600, true)]
    [InlineData(400, false)]
    public void A_held_write_is_refused_if_it_has_too_little_time_left_to_be_committed(int millisecondsLeft, bool isProposed)
    {
        var write = Add(documents: 1000);
        Propose(held: IoWork.LargeWrites);

        _now += Timeout - TimeSpan.FromMilliseconds(millisecondsLeft);

        Assert.Equal(isProposed, Propose().Contains(write));
        Assert.Equal(!isProposed, _timedOut.Contains(write));
    }

    [Fact]
    public void A_held_write_does_not_wait_for_the_budget_of_another_kind_that_was_held_after_it()
    {
        var small = Add(documents: 1);
        Add(documents: 1000);
        Assert.Empty(Propose(held: IoWork.ClientWrites));

        Assert.Equal([small], Propose(held: IoWork.LargeWrites));
    }

    [Fact]
    public void Small_writes_pass_large_ones_that_are_held()
    {
        var large = Add(documents: 1000);
        var small = Add(documents: 1);

        Assert.Equal([small], Propose(held: IoWork.LargeWrites));
        Assert.Empty(Propose(held: IoWork.LargeWrites));
        Assert.Equal([large], Propose());
    }

    [Fact]
    public void A_write_that_only_the_leader_must_acknowledge_is_held_too_and_times_out_without_a_position()
    {
        var write = Add(documents: 1, Acks.Leader);
        Assert.Empty(Propose(held: IoWork.SmallWrites));
        Assert.False(_queue.HasLeaderAckWrites); // or all other writes would ignore the window meanwhile

        _now += Timeout;

        Assert.Empty(Propose());
        Assert.Equal([write], _timedOut);
        Assert.Equal((0, false), (_queue.Count, _queue.HasLeaderAckWrites));
    }

    [Fact]
    public void After_a_hold_writes_go_in_portions_until_the_shortage_is_over()
    {
        var writes = Enumerable.Range(0, 9).Select(_ => Add(documents: 200)).ToArray();
        Assert.Empty(Propose(held: IoWork.LargeWrites));

        Assert.Equal(writes[..2], Propose());
        Assert.Empty(Propose());
        _applied = _last;
        Assert.Equal(writes[2..4], Propose());
        _now += TimeSpan.FromSeconds(1);
        Assert.Equal(writes[4..], Propose());
    }

    [Fact]
    public void A_small_write_that_was_computed_from_a_held_one_follows_it_and_does_not_hold_others()
    {
        var large = Add(documents: 1000);
        var computed = Add(documents: 1);
        computed.Basis = new WriteBasis(new Dictionary<int, PendingWrite> { [0] = large }, new Command(null, computed.Changes), false);
        var other = Add(documents: 1);

        Assert.Equal([other], Propose(held: IoWork.LargeWrites));
        Assert.Empty(Propose(held: IoWork.LargeWrites));
        Assert.Equal([large, computed], Propose());
    }

    [Fact]
    public void Held_writes_expire_with_the_others()
    {
        var held = Add(documents: 1000);
        Propose(held: IoWork.LargeWrites);
        var arrived = Add(documents: 1);

        Assert.Empty(_queue.TakeExpired(_now));
        Assert.Equal([held, arrived], _queue.TakeExpired(_now + Timeout));
        Assert.Equal(0, _queue.Count);
    }

    private PendingWrite Add(int documents, Acks acks = Acks.Majority)
    {
        var changes = Enumerable.Repeat(new Change.Delete("things", "a", null), documents).ToList();
        var write = new PendingWrite(new byte[documents], acks, _now + Timeout) { Changes = changes, Revoked = _key.Token };
        _queue.Add(write);
        return write;
    }

    private List<PendingWrite> Propose(IoWork held = IoWork.None)
    {
        var view = Views.Leading(2, _last, 0) with { Applied = _applied, HeldWork = held };
        _queue.Admission.Update(view, _now);
        var batch = _queue.TakeBatch(maxBytes: 1 << 20, _now, _timedOut.Add);
        batch.ForEach(write => write.Position = new Position(view.Term, ++_last));
        return batch;
    }
}
