namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Replicating: batches follow each other on a stream, within a window. n2 is the only follower.</summary>
public sealed class PipeliningTests : ReplicaTestBase
{
    private const int WindowBatches = 3;
    private const int WindowBytes = 1000;

    public PipeliningTests()
    {
        Driver = new(terms: [1], voters: 2, with: options => options with { WindowBatches = WindowBatches, WindowBytes = WindowBytes });
        Driver.ElectAndServe();
    }

    [Fact]
    public void A_write_is_sent_while_an_earlier_one_is_under_way_and_each_is_committed_by_its_own_response()
    {
        var first = WriteAndStream();
        var second = WriteAndStream();

        Assert.False(first.Follows);
        Assert.True(second.Follows);
        Assert.Equal(first.Through, PreviousOf(second));
        Assert.Equal(2, Driver.View.Commit);
        Driver.Ack(2, first);
        Assert.Equal(first.Through, Driver.View.Commit);
        Driver.Ack(2, second);
        Assert.Equal(second.Through, Driver.View.Commit);
    }

    [Fact]
    public void No_batch_follows_one_that_was_not_reported_as_streamed()
    {
        var posted = Assert.Single(Write());

        Assert.Empty(Write());
        Assert.False(Assert.Single(Batches(Driver.Ack(2, posted))).Follows);
    }

    [Fact]
    public void The_next_batch_begins_where_the_node_has_cut_the_previous_one()
    {
        var first = Assert.Single(Write(count: 10));

        var next = Assert.Single(Batches(Driver.Step(new BatchStreamed(first.To, first.Sequence, first.Through - 4, Bytes: 1))));

        Assert.Equal(first.Through - 4, PreviousOf(next));
    }

    [Theory]
    [InlineData(1, WindowBatches)]
    [InlineData(WindowBytes / 2, 2)]
    [InlineData(WindowBytes * 5, 1)]
    public void A_full_window_holds_back_batches_until_a_response_and_lets_heartbeats_pass(int bytes, int batches)
    {
        var sent = Enumerable.Range(0, batches).Select(_ => WriteAndStream(bytes)).ToList();

        Assert.Empty(Write());
        Assert.Empty(Write());
        Assert.False(Assert.Single(Driver.TickFor(100).OfType<Send>()).IsBatch);
        var next = Assert.Single(Batches(Driver.Ack(2, sent[0])));
        Assert.Equal(sent[^1].Through, PreviousOf(next));
        Assert.Equal(Driver.View.Last.Index, next.Through);
    }

    [Fact]
    public void After_a_failure_the_leader_probes_from_the_last_acknowledged_entry()
    {
        var acknowledged = WriteAndStream();
        var oldest = WriteAndStream();
        var later = WriteAndStream();
        var commit = Assert.Single(Batches(Driver.Ack(2, acknowledged)));

        Assert.Empty(Batches(Fail(commit)));
        Assert.Empty(Batches(Fail(later)));
        Assert.Empty(Write());
        Assert.Empty(Batches(Driver.TickFor(100)));
        Assert.Empty(Batches(Fail(oldest)));

        var probe = Assert.Single(Batches(Driver.TickFor(100)));
        Assert.False(probe.Follows);
        Assert.Equal(acknowledged.Through, PreviousOf(probe));
    }

    [Fact]
    public void Canceled_batches_are_sent_again_as_soon_as_the_retry_of_the_oldest_one_succeeds()
    {
        var oldest = WriteAndStream();
        var later = WriteAndStream();
        Fail(later);

        var again = Assert.Single(Batches(Driver.Ack(2, oldest)));

        Assert.Equal(oldest.Through, PreviousOf(again));
        Assert.Equal(later.Through, again.Through);
    }

    [Fact]
    public void A_late_report_of_a_streamed_batch_does_not_open_the_window_of_the_next_one()
    {
        var answered = Assert.Single(Write());
        Driver.Ack(2, answered);
        Assert.Single(Write());

        Driver.Step(new BatchStreamed(answered.To, answered.Sequence, answered.Through, Bytes: 1));

        Assert.Empty(Write());
    }

    /// <summary>The leader's log has the terms 1 1 3 3 5, and the follower's 1 1 4 4 4.</summary>
    [Fact]
    public void The_hint_for_a_later_batch_does_not_undo_the_hint_for_the_first_one()
    {
        Driver = new(terms: [1, 1, 3, 3], term: 4, voters: 2);
        Driver.Elect();
        var first = Driver.LastBatch(2);
        Driver.Step(new BatchStreamed(first.To, first.Sequence, first.Through, Bytes: 1));
        Driver.Respond(first, Peers.Mismatch(2, first, Driver.Now, Peers.At(3, 3)));
        var cut = Driver.LastBatch(2);
        var later = Assert.Single(Batches(Driver.Step(new BatchStreamed(cut.To, cut.Sequence, Through: 4, Bytes: 1))));

        Driver.Respond(cut, Peers.Mismatch(2, cut, Driver.Now, Peers.At(1, 2)));
        Driver.Respond(later, Peers.Mismatch(2, later, Driver.Now, Peers.At(4, 4)));

        Assert.Equal(2, PreviousOf(Driver.LastBatch(2)));
    }

    [Fact]
    public void A_follower_learns_a_new_commit_index_while_a_later_batch_is_under_way()
    {
        var first = WriteAndStream();
        WriteAndStream();

        var heartbeat = Assert.Single(Driver.Ack(2, first).OfType<Send>());

        Assert.Equal(first.Through, ((AppendRequest)heartbeat.Request).Commit);
    }

    [Fact]
    public void A_follower_with_many_entries_under_way_is_a_good_successor_only_if_it_has_the_log_of_a_moment_ago()
    {
        var slow = WriteAndStream();
        Driver.TickAndAckFor(300);
        var quick = WriteAndStream();
        Driver.Propose(count: 5000);
        Driver.Step(new BatchStreamed(quick.To, Driver.LastBatch(2).Sequence, Driver.View.Last.Index, Bytes: 1));

        Driver.Ack(2, slow);
        Assert.False(Driver.Follower(2)!.IsWell);

        Driver.Ack(2, quick);
        Assert.True(Driver.Follower(2)!.IsWell);
    }

    [Fact]
    public void A_follower_that_no_majority_needs_gets_few_batches_also_while_its_last_one_is_under_way()
    {
        Driver = new(terms: [1], with: options => options with { WriteBurst = 1 });
        Driver.ElectAndServe();
        var both = Write();
        both.ForEach(batch => Driver.Step(new BatchStreamed(batch.To, batch.Sequence, batch.Through, Bytes: 1)));
        var commits = Batches(Driver.Ack(2, Driver.LastBatch(2)));
        commits.ForEach(batch => Driver.Step(new BatchStreamed(batch.To, batch.Sequence, batch.Through, Bytes: 1)));

        Assert.Equal(2, both.Count);
        Assert.Equal(Peers.Name(2), WriteAndStream().To);
        Driver.AdvanceClock(4);
        Assert.Equal(Peers.Name(3), Assert.Single(Batches(Driver.Tick())).To);
    }

    private static long PreviousOf(Send batch) => ((AppendRequest)batch.Request).Previous.Index;

    private static List<Send> Batches(IEnumerable<Effect> effects) => [.. effects.OfType<Send>().Where(send => send.IsBatch)];

    private List<Effect> Fail(Send batch) => Driver.Step(new RequestFailed(batch.To, batch.Sequence));

    /// <summary>Proposes and saves commands, and returns the batches that were sent.</summary>
    private List<Send> Write(int count = 1)
    {
        Driver.Propose(count);
        var batches = Batches(Driver.Effects);
        Driver.Save();
        return batches;
    }

    private Send WriteAndStream(int bytes = 1)
    {
        var batch = Assert.Single(Write());
        Driver.Step(new BatchStreamed(batch.To, batch.Sequence, batch.Through, bytes));
        return batch;
    }
}
