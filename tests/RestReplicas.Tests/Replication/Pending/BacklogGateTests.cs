using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class BacklogGateTests
{
    private readonly List<Action> _behindBacklog = [];
    private readonly BacklogGate _gate;
    private bool _hasBacklog = true;

    public BacklogGateTests() => _gate = new(() => _hasBacklog, _behindBacklog.Add);

    [Theory]
    [InlineData(false, 64)]
    [InlineData(true, 1)]
    public void Nothing_waits_if_the_processors_are_free_or_a_request_is_alone(bool hasBacklog, int requests)
    {
        _hasBacklog = hasBacklog;

        Assert.True(_gate.TryPass(requests));
        Assert.Empty(_behindBacklog);
    }

    [Fact]
    public void Requests_wait_once_for_the_backlog_that_they_found_and_the_next_ones_wait_again()
    {
        Assert.False(_gate.TryPass(2));
        Assert.False(_gate.TryPass(3));
        Assert.True(_gate.IsClosed);

        Assert.Single(_behindBacklog).Invoke();

        Assert.True(_gate.TryPass(3));
        Assert.False(_gate.TryPass(4));
    }

    [Fact]
    public void A_tick_ends_a_wait_but_does_not_prevent_the_next_one()
    {
        _gate.Open();
        Assert.False(_gate.TryPass(2));

        _gate.Open();

        Assert.True(_gate.TryPass(2));
    }
}
