namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>
/// PROTOCOL.md, Replicating: while the write rate is high, followers that a majority needs get every entry immediately, and the others a
/// little later. Here, a single write makes the rate high for as long as messages are delayed.
/// </summary>
public sealed class DeferredBatchTests : ReplicaTestBase
{
    private const int MessageDelay = 4;

    public DeferredBatchTests() => BecomeLeader(first: 3);

    [Fact]
    public void A_leader_sends_new_entries_to_the_fastest_follower_immediately_and_batches_them_for_the_other()
    {
        Assert.Equal([Peers.Name(3)], Write());
        Driver.Ack(3, Driver.LastBatch(3));
        Assert.Equal([Peers.Name(3)], Write());
        Driver.Ack(3, Driver.LastBatch(3));
        Assert.Equal(Driver.View.Last.Index, Driver.View.Commit);

        Driver.AdvanceClock(MessageDelay);
        var batch = Assert.Single(Driver.Tick().OfType<Send>(), s => s.IsBatch);
        Assert.Equal(
            (Peers.Name(2), Driver.View.Last.Index - 2, Driver.View.Last.Index, Driver.View.Commit),
            (batch.To, ((AppendRequest)batch.Request).Previous.Index, batch.Through, ((AppendRequest)batch.Request).Commit));
    }

    [Fact]
    public void A_leader_switches_to_the_other_follower_when_the_fastest_follower_stops_responding()
    {
        Write();
        Driver.AdvanceClock(MessageDelay);
        Driver.Tick();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(Driver.View.Last.Index, Driver.View.Commit);
        Assert.Equal([Peers.Name(2)], Write());
    }

    [Fact]
    public void A_delayed_message_says_when_it_is_due()
    {
        Assert.Null(Driver.DelayedUntil);
        Write();
        var due = Driver.Now.Clock + TimeSpan.FromMilliseconds(MessageDelay);
        Driver.AdvanceClock(MessageDelay - 1);
        Write();
        Assert.Equal(due, Driver.DelayedUntil);

        Driver.AdvanceClock(1);
        Assert.Equal([Peers.Name(2)], SentTo(Driver.Step(new DelayEnded())));
        Assert.Null(Driver.DelayedUntil);
    }

    [Fact]
    public void A_commit_index_waits_for_the_next_batch_but_no_longer_than_the_delay()
    {
        Write();
        Assert.Empty(Driver.Ack(3, Driver.LastBatch(3)).OfType<Send>());

        Driver.AdvanceClock(MessageDelay);
        var heartbeat = Assert.Single(Driver.Tick().OfType<Send>(), send => send.To == Peers.Name(3));

        Assert.Equal(Driver.View.Last.Index, ((AppendRequest)heartbeat.Request).Commit);
    }

    [Fact]
    public void A_follower_that_sends_a_ReadIndex_request_gets_its_missing_commit_index_immediately()
    {
        Write();
        Driver.Ack(3, Driver.LastBatch(3));

        Driver.Receive(new ReadIndexRequest(Peers.Header(3, Driver.View.Term.Value)));

        var heartbeat = Assert.Single(Driver.Effects.OfType<Send>());
        Assert.Equal((Peers.Name(3), Driver.View.Last.Index), (heartbeat.To, ((AppendRequest)heartbeat.Request).Commit));
    }

    [Fact]
    public void A_write_that_must_be_acknowledged_by_all_replicas_is_sent_to_all_followers_immediately()
    {
        Assert.Equal([Peers.Name(2), Peers.Name(3)], SentTo(Driver.Step(new Propose([new byte[] { 1 }], ToAll: true))));
    }

    [Fact]
    public void A_follower_that_sends_a_ReadIndex_request_gets_its_missing_entries_immediately()
    {
        Write();
        Driver.Receive(new ReadIndexRequest(Peers.Header(2, Driver.View.Term.Value)));
        Assert.Equal([Peers.Name(2)], SentTo(Driver.Effects));
    }

    [Fact]
    public void The_target_of_a_leadership_transfer_gets_its_missing_entries_immediately()
    {
        Write();
        Assert.Equal([Peers.Name(2)], SentTo(Driver.Step(new TransferLeadership(Peers.Name(2)))));
    }

    [Fact]
    public void A_lagging_follower_gets_its_next_batch_without_delay()
    {
        Driver.Propose(count: 10);
        Driver.Save();
        Driver.Ack(3, Driver.LastBatch(3));
        Driver.AdvanceClock(MessageDelay);
        Driver.Propose();
        var batch = Driver.LastBatch(2);
        var part = Peers.Matched(2, batch, Driver.Now);
        var next = Assert.Single(
            Driver.Respond(batch, part with { Acknowledged = Peers.At(2, part.Acknowledged.Index - 4) }).OfType<Send>());
        Assert.Equal((Peers.Name(2), Driver.View.Last.Index), (next.To, next.Through));
    }

    [Fact]
    public void A_leader_of_five_voters_sends_a_new_entry_immediately_to_only_the_two_fastest_followers()
    {
        BecomeLeader(first: 5, voters: 5);
        Assert.Equal([Peers.Name(2), Peers.Name(5)], Write());
    }

    /// <summary>n1 leads, all have everything, and this one had it first; the others in their order.</summary>
    private void BecomeLeader(int first, int voters = 3)
    {
        Driver = new(terms: [1], voters: voters, with: options => options with { WriteBurst = 0 });
        Driver.ElectAndServe();
        Driver.Step(new Propose([new byte[] { 1 }], ToAll: true));
        Driver.Save();
        foreach (var follower in Enumerable.Range(2, voters - 1).OrderBy(f => f != first))
        {
            Driver.Ack(follower, Driver.LastBatch(follower));
            Driver.AdvanceClock(1);
        }

        Driver.Apply(Driver.View.Commit);
        Driver.AdvanceClock(MessageDelay);
        Driver.Tick();
    }

    /// <summary>One more write, on the leader's own disk at once; to whom it was sent.</summary>
    private IEnumerable<NodeName> Write()
    {
        Driver.Propose();
        var sentTo = SentTo(Driver.Effects);
        Driver.Save();
        return sentTo;
    }

    private static IEnumerable<NodeName> SentTo(IEnumerable<Effect> effects) =>
        [.. effects.OfType<Send>().Where(s => s.IsBatch).Select(s => s.To)];
}
