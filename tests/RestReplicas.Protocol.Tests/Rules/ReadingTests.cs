namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: linearizable reads, by ReadIndex.</summary>
public sealed class ReadingTests : BenchTest
{
    [Fact]
    public void A_read_is_confirmed_by_messages_that_were_sent_after_it_came()
    {
        Bench.Serve();
        Bench.Pass(100);
        var before = Bench.LastHeartbeat(2);
        Assert.DoesNotContain(Bench.Step(new Read(1)), e => e is ReadConfirmed);
        Assert.DoesNotContain(Bench.Match(2, before), e => e is ReadConfirmed);
        Assert.Equal([new ReadConfirmed(1, 2)], Bench.Match(2, Bench.LastHeartbeat(2)).OfType<ReadConfirmed>());
    }

    [Fact]
    public void Many_reads_share_one_confirmation_but_none_joins_one_under_way()
    {
        Bench.Serve();
        Bench.Step(new Read(1));
        var first = Bench.LastHeartbeat(2);
        Bench.Step(new Read(2));
        Bench.Step(new Read(3));
        Assert.Empty(Bench.Effects);
        Assert.Equal([new ReadConfirmed(1, 2)], Bench.Match(2, first).OfType<ReadConfirmed>());
        Assert.Equal([new ReadConfirmed(2, 2), new ReadConfirmed(3, 2)], Bench.Match(2, Bench.LastHeartbeat(2)));
    }

    [Fact]
    public void A_read_sees_what_was_committed_when_it_came()
    {
        Bench.Serve();
        Bench.Propose();
        Bench.Commit();
        Bench.Step(new Read(1));
        Assert.Contains(new ReadConfirmed(1, 3), Bench.Match(2, Bench.LastHeartbeat(2)));
    }

    [Fact]
    public void No_more_voters_are_asked_than_it_takes_and_the_one_that_answered_last()
    {
        Bench.Serve();
        Bench.Sleep(5);
        Bench.Step(new Read(1));
        Assert.Equal([Peers.Name(2)], Asked());
        Bench.Match(2, Bench.LastHeartbeat(2));
        Bench.Pass(100);
        Bench.Match(3, Bench.LastHeartbeat(3));
        Bench.Step(new Read(2));
        Assert.Equal([Peers.Name(3)], Asked());

        IEnumerable<NodeName> Asked() => Bench.Effects.OfType<Send>().Select(s => s.To);
    }

    [Fact]
    public void Where_the_one_that_was_asked_is_silent_the_answer_to_the_next_heartbeat_confirms()
    {
        Bench.Serve();
        Bench.Step(new Read(1));
        Assert.Empty(Bench.Pass(90).OfType<ReadConfirmed>());
        Bench.PassUntil<Send>();
        Assert.Contains(new ReadConfirmed(1, 2), Bench.Match(3, Bench.LastHeartbeat(3)));
    }

    [Fact]
    public void A_disk_that_does_not_count_confirms_nothing()
    {
        Bench.Serve();
        Bench.Step(new Read(1));
        var heartbeat = Bench.LastHeartbeat(2);
        Assert.DoesNotContain(Bench.Answer(heartbeat, Peers.Matched(2, heartbeat, Bench.Now, disk: 22)), e => e is ReadConfirmed);
    }

    [Fact]
    public void A_leader_whose_noop_is_not_applied_confirms_nothing()
    {
        Bench.Elect();
        Bench.Commit();
        Assert.Equal([new ReadFailed(1)], Bench.Step(new Read(1)));
        Assert.Null(Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(2, 2)))).Index);
        Bench.Apply(2);
        Assert.Empty(Bench.Step(new Read(2)).OfType<ReadFailed>());
    }

    [Fact]
    public void A_voters_question_confirms_itself_where_two_are_a_majority()
    {
        Bench.Serve();
        Assert.Equal(2, Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(3, 2)))).Index);
        Assert.All(Bench.Effects.OfType<Send>(), told => Assert.Equal(2, ((AppendRequest)told.Request).Commit));
        Assert.NotNull(Bench.Ask(new ReadIndexRequest(Peers.Header(3, 2))));
        Assert.Empty(Bench.Effects.OfType<Send>());
    }

    [Theory]
    [InlineData(4, 2, null)] // no voter
    [InlineData(3, 1, null)] // of another term
    [InlineData(3, 3, null)]
    [InlineData(3, 2, 33)] // with another disk
    public void A_leader_asks_a_voter_before_it_answers_anybody_elses_read(int from, int term, int? disk)
    {
        Bench.Serve();
        Assert.Null(Bench.Ask(new ReadIndexRequest(Peers.Header(from, term, disk))));
        Bench.Match(2, Bench.LastHeartbeat(2));
        Assert.Equal(2, Assert.IsType<ReadIndexResponse>(Bench.Reply()).Index);
    }

    [Fact]
    public void Of_five_voters_one_more_is_asked()
    {
        Bench = new(terms: [1], voters: 5);
        Bench.Serve();
        Assert.Null(Bench.Ask(new ReadIndexRequest(Peers.Header(3, 2))));
        Assert.NotEmpty(Bench.Effects.OfType<Send>());
    }

    [Fact]
    public void A_single_voter_confirms_its_own_reads()
    {
        Bench = new(terms: [1], voters: 1);
        Bench.Stand();
        Bench.Save();
        Bench.Save();
        Bench.Apply(2);
        Assert.Equal([new ReadConfirmed(1, 2)], Bench.Step(new Read(1)));
    }

    [Fact]
    public void A_follower_asks_its_leader_once_at_a_time()
    {
        Bench.Hear();
        Bench.Step(new Read(1));
        var first = Bench.LastSent(2);
        Assert.IsType<ReadIndexRequest>(first.Request);
        Assert.Empty(Bench.Step(new Read(2)));
        Bench.Answer(first, new ReadIndexResponse(Peers.Header(2, 1), 0, 7));
        Assert.Equal(new ReadConfirmed(1, 7), Bench.Effects[0]);
        var second = Assert.IsType<Send>(Bench.Effects[1]);
        Assert.Equal([new ReadConfirmed(2, 8)], Bench.Answer(second, new ReadIndexResponse(Peers.Header(2, 1), 0, 8)));
    }

    [Fact]
    public void A_follower_that_gets_no_confirmation_fails_the_read()
    {
        Bench.Hear();
        Bench.Step(new Read(1));
        Assert.Equal([new ReadFailed(1)], Bench.Step(new RequestFailed(Peers.Name(2), Bench.LastSent(2).Sequence)));
        Bench.Step(new Read(2));
        Assert.Equal([new ReadFailed(2)], Bench.Answer(Bench.LastSent(2), new ReadIndexResponse(Peers.Header(2, 1), 0, null)));
    }

    [Fact]
    public void A_follower_that_hears_no_leader_asks_nobody()
    {
        Assert.Equal([new ReadFailed(1)], Bench.Step(new Read(1)));
        Bench.Hear();
        Bench.Sleep(1000);
        Assert.Contains(new ReadFailed(2), Bench.Step(new Read(2)));
    }

    [Fact]
    public void A_follower_that_is_asked_confirms_nothing()
    {
        Bench.Hear();
        Assert.Null(Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(3, 1)))).Index);
    }
}
