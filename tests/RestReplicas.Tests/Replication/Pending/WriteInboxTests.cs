using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class WriteInboxTests
{
    private readonly WriteInbox _inbox = new();

    [Fact]
    public void A_closed_write_queue_refuses_new_writes_and_still_returns_the_queued_writes()
    {
        Come(Acks.Majority);
        _inbox.Close();

        Assert.False(Come(Acks.Majority));
        Assert.Equal(1, _inbox.PendingCount); // who was turned away does not count
        Assert.Single(_inbox.Take());
    }

    private bool Come(Acks acks) => _inbox.Post(new(new byte[1], acks, TimeSpan.FromSeconds(1)));
}
