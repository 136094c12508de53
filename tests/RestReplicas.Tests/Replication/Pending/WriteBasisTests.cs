using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public class WriteBasisTests
{
    private static readonly Position First = new(new(3), 10);
    private static readonly Position Logged = new(new(3), 7);
    private static readonly Position NoVersion = new(new(long.MaxValue), long.MaxValue);

    private readonly PendingWrite _earlier = Unrelated();

    [Fact]
    public void A_write_that_depends_on_an_earlier_write_in_its_batch_expects_the_version_of_that_write()
    {
        var second = After(_earlier);
        var third = After(second);
        Assert.True(PendingWrite.ResolveBases([Unrelated(), _earlier, Unrelated(), second, third], First));
        Assert.Equal((First with { Index = 11 }, First with { Index = 13 }), (RequiredBy(second), RequiredBy(third)));
        Assert.False(PendingWrite.ResolveBases([Unrelated(), second, third], First));
    }

    [Fact]
    public void A_write_that_depends_on_an_earlier_write_in_the_log_expects_the_version_of_that_write()
    {
        _earlier.Position = Logged;
        Assert.Equal(Logged, Resolve());
        _earlier.Result = new WriteResult.Applied(Logged, new Outcome.Done([], []), Acks: 2, Voters: 3);
        Assert.Equal(Logged, Resolve());
    }

    [Fact]
    public void A_write_that_depends_on_a_failed_write_gets_a_precondition_that_always_fails()
    {
        _earlier.Result = new WriteResult.TooSlow();
        Assert.Equal(NoVersion, Resolve());
        _earlier.Position = Logged;
        _earlier.Result = new WriteResult.StorageFull();
        Assert.Equal(NoVersion, Resolve());
    }

    [Fact]
    public void Each_change_of_a_batch_expects_the_version_of_its_own_earlier_write()
    {
        var other = Unrelated();
        _earlier.Position = Logged;
        var command = new Command(null, [.. "abc".Select(id => WebNode.Put($"{id}", "{}").Changes[0])]);
        var basis = new WriteBasis(new Dictionary<int, PendingWrite> { [0] = other, [2] = _earlier }, command, hashesKey: false);

        var changes = CommandCodec.Decode(basis.EncodeIn([other, Unrelated()], number: 1, First)).Changes;

        Assert.Equal([new Condition.Unchanged(First), null, new Condition.Unchanged(Logged)], changes.Select(change => change.Condition));
    }

    private static PendingWrite Unrelated() => new(new byte[1], Acks.Majority, TimeSpan.MaxValue);

    private static PendingWrite After(PendingWrite earlier)
    {
        var basis = new WriteBasis(new Dictionary<int, PendingWrite> { [0] = earlier }, WebNode.Put("x", "{}"), hashesKey: false);
        return new(basis.EncodeStale(), Acks.Majority, TimeSpan.MaxValue) { Basis = basis };
    }

    private static Position RequiredBy(PendingWrite write) =>
        Assert.IsType<Condition.Unchanged>(CommandCodec.Decode(write.Payload).Changes[0].Condition).Version!.Value;

    private Position Resolve()
    {
        var write = After(_earlier);
        PendingWrite.ResolveBases([write], First);
        return RequiredBy(write);
    }
}
