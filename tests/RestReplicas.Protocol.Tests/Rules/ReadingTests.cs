namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: linearizable reads, by ReadIndex.</summary>
public sealed class ReadingTests : BenchTest
{
    [Fact]
    public void A_linearizable_read_is_confirmed_only_by_heartbeats_sent_after_the_read_arrived()
    {
        Bench.Serve();
        Bench.Pass(100);
        var before = Bench.LastHeartbeat(2);
        Assert.DoesNotContain(Bench.Step(new Read(1)), e => e is ReadConfirmed);
        Assert.DoesNotContain(Bench.Match(2, before), e => e is ReadConfirmed);
        Assert.Equal([new ReadConfirmed(1, 2)], Bench.Match(2, Bench.LastHeartbeat(2)).OfType<ReadConfirmed>());
    }

    [Fact]
    public void Reads_that_arrive_during_a_heartbeat_round_are_confirmed_together_by_the_next_round()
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
    public void A_read_index_is_the_commit_index_at_the_time_the_read_arrived()
    {
        Bench.Serve();
        Bench.Propose();
        Bench.Commit();
        Bench.Step(new Read(1));
        Assert.Contains(new ReadConfirmed(1, 3), Bench.Match(2, Bench.LastHeartbeat(2)));
    }

    [Fact]
    public void A_leader_of_three_confirms_a_read_by_asking_only_the_voter_that_responded_last()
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
    public void A_read_is_confirmed_by_the_next_regular_heartbeat_if_the_voter_that_was_asked_is_silent()
    {
        Bench.Serve();
        Bench.Step(new Read(1));
        Assert.Empty(Bench.Pass(90).OfType<ReadConfirmed>());
        Bench.PassUntil<Send>();
        Assert.Contains(new ReadConfirmed(1, 2), Bench.Match(3, Bench.LastHeartbeat(3)));
    }

    [Fact]
    public void A_response_from_a_disk_id_that_is_not_in_the_configuration_does_not_confirm_a_read()
    {
        Bench.Serve();
        Bench.Step(new Read(1));
        var heartbeat = Bench.LastHeartbeat(2);
        Assert.DoesNotContain(Bench.Answer(heartbeat, Peers.Matched(2, heartbeat, Bench.Now, disk: 22)), e => e is ReadConfirmed);
    }

    [Fact]
    public void A_leader_fails_linearizable_reads_until_its_noop_is_applied()
    {
        Bench.Elect();
        Bench.Commit();
        Assert.Equal([new ReadFailed(1)], Bench.Step(new Read(1)));
        Assert.Null(Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(2, 2)))).Index);
        Bench.Apply(2);
        Assert.Empty(Bench.Step(new Read(2)).OfType<ReadFailed>());
    }

    [Fact]
    public void A_leader_of_three_answers_a_voters_ReadIndex_request_without_a_heartbeat_round()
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
    public void A_ReadIndex_request_from_a_nonvoter_or_another_term_waits_for_a_heartbeat_round(int from, int term, int? disk)
    {
        Bench.Serve();
        Assert.Null(Bench.Ask(new ReadIndexRequest(Peers.Header(from, term, disk))));
        Bench.Match(2, Bench.LastHeartbeat(2));
        Assert.Equal(2, Assert.IsType<ReadIndexResponse>(Bench.Reply()).Index);
    }

    [Fact]
    public void A_leader_of_five_needs_a_heartbeat_round_to_answer_a_voters_ReadIndex_request()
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
    public void A_follower_has_only_one_ReadIndex_request_in_flight()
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
    public void A_follower_fails_a_read_if_its_ReadIndex_request_fails_or_returns_no_index()
    {
        Bench.Hear();
        Bench.Step(new Read(1));
        Assert.Equal([new ReadFailed(1)], Bench.Step(new RequestFailed(Peers.Name(2), Bench.LastSent(2).Sequence)));
        Bench.Step(new Read(2));
        Assert.Equal([new ReadFailed(2)], Bench.Answer(Bench.LastSent(2), new ReadIndexResponse(Peers.Header(2, 1), 0, null)));
    }

    [Fact]
    public void A_follower_without_a_leader_fails_a_linearizable_read_immediately()
    {
        Assert.Equal([new ReadFailed(1)], Bench.Step(new Read(1)));
        Bench.Hear();
        Bench.Sleep(1000);
        Assert.Contains(new ReadFailed(2), Bench.Step(new Read(2)));
    }

    [Fact]
    public void A_follower_answers_a_ReadIndex_request_without_an_index()
    {
        Bench.Hear();
        Assert.Null(Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(3, 1)))).Index);
    }
}
