namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: linearizable reads, by ReadIndex.</summary>
public sealed class ReadingTests : ReplicaTestBase
{
    [Fact]
    public void A_linearizable_read_is_confirmed_only_by_heartbeats_sent_after_the_read_arrived()
    {
        Driver.ElectAndServe();
        Driver.TickFor(100);
        var before = Driver.LastHeartbeat(2);
        Assert.DoesNotContain(Driver.Step(new Read(1)), e => e is ReadConfirmed);
        Assert.DoesNotContain(Driver.Ack(2, before), e => e is ReadConfirmed);
        Assert.Equal([new ReadConfirmed(1, 2)], Driver.Ack(2, Driver.LastHeartbeat(2)).OfType<ReadConfirmed>());
    }

    [Fact]
    public void A_read_starts_its_round_during_an_earlier_one_whose_response_does_not_confirm_it()
    {
        Driver.ElectAndServe();
        var first = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(1))));
        var second = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(2))));
        Assert.Equal([new ReadConfirmed(1, 2)], Driver.Ack(2, first));
        Assert.Equal([new ReadConfirmed(2, 2)], Driver.Ack(2, second));
    }

    [Fact]
    public void The_response_of_a_later_round_confirms_a_read_whose_own_heartbeat_failed()
    {
        Driver.ElectAndServe();
        var first = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(1))));
        var second = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(2))));
        Assert.Empty(Driver.Step(new RequestFailed(first.To, first.Sequence)));
        Assert.Equal([new ReadConfirmed(1, 2), new ReadConfirmed(2, 2)], Driver.Ack(2, second));
    }

    [Fact]
    public void Reads_leave_room_for_regular_heartbeats_to_a_follower_that_does_not_respond()
    {
        Driver = new(terms: [1], voters: 2, with: options => options with { ReadRounds = 100 });
        Driver.ElectAndServe();
        Driver.Ack(2, Driver.LastHeartbeat(2));
        var sent = Enumerable.Range(1, 100).SelectMany(id => Driver.Step(new Read(id))).OfType<Send>().ToList();
        Assert.Equal(24, sent.Count);

        var regular = Assert.Single(Driver.TickFor(100).OfType<Send>());
        Assert.Equal(100, Driver.Ack(2, regular).OfType<ReadConfirmed>().Count());
    }

    [Fact]
    public void A_read_is_confirmed_with_the_nearer_of_two_followers()
    {
        Driver.ElectAndServe();
        Driver.RoundTrips[2] = 60;
        Driver.RoundTrips[3] = 10;
        for (var id = 1; id <= 20; id++)
        {
            Driver.RunFor(id == 1 ? 300 : 70);
            Assert.Equal(Peers.Name(3), Assert.Single(Driver.Step(new Read(id)).OfType<Send>()).To);
        }
    }

    [Fact]
    public void Reads_that_find_all_rounds_in_progress_are_confirmed_together_by_the_next_round()
    {
        Driver = new(terms: [1], with: options => options with { ReadRounds = 1 });
        Driver.ElectAndServe();
        Driver.Step(new Read(1));
        var first = Driver.LastHeartbeat(2);
        Driver.Step(new Read(2));
        Driver.Step(new Read(3));
        Assert.Empty(Driver.Effects);
        Assert.Equal([new ReadConfirmed(1, 2)], Driver.Ack(2, first).OfType<ReadConfirmed>());
        Assert.Equal([new ReadConfirmed(2, 2), new ReadConfirmed(3, 2)], Driver.Ack(2, Driver.LastHeartbeat(2)));
    }

    [Fact]
    public void A_read_index_is_the_commit_index_at_the_time_the_read_arrived()
    {
        Driver.ElectAndServe();
        Driver.Propose();
        Driver.Commit();
        Driver.Step(new Read(1));
        Assert.Contains(new ReadConfirmed(1, 3), Driver.Ack(2, Driver.LastHeartbeat(2)));
    }

    [Fact]
    public void A_leader_of_three_voters_confirms_a_read_by_asking_only_the_voter_that_responded_last()
    {
        Driver.ElectAndServe();
        Driver.AdvanceClock(5);
        Driver.Step(new Read(1));
        Assert.Equal([Peers.Name(2)], Asked());
        Driver.Ack(2, Driver.LastHeartbeat(2));
        Driver.TickFor(100);
        Driver.Ack(3, Driver.LastHeartbeat(3));
        Driver.Step(new Read(2));
        Assert.Equal([Peers.Name(3)], Asked());

        IEnumerable<NodeName> Asked() => Driver.Effects.OfType<Send>().Select(s => s.To);
    }

    [Fact]
    public void A_read_is_confirmed_by_the_next_regular_heartbeat_if_the_voter_that_was_asked_is_silent()
    {
        Driver.ElectAndServe();
        Driver.Step(new Read(1));
        Assert.Empty(Driver.TickFor(90).OfType<ReadConfirmed>());
        Driver.TickUntil<Send>();
        Assert.Contains(new ReadConfirmed(1, 2), Driver.Ack(3, Driver.LastHeartbeat(3)));
    }

    [Fact]
    public void A_response_from_a_disk_id_that_is_not_in_the_configuration_does_not_confirm_a_read()
    {
        Driver.ElectAndServe();
        Driver.Step(new Read(1));
        var heartbeat = Driver.LastHeartbeat(2);
        Assert.DoesNotContain(Driver.Respond(heartbeat, Peers.Matched(2, heartbeat, Driver.Now, disk: 22)), e => e is ReadConfirmed);
    }

    [Fact]
    public void A_leader_fails_linearizable_reads_until_its_noop_is_applied()
    {
        Driver.Elect();
        Driver.Commit();
        Assert.Equal([new ReadFailed(1)], Driver.Step(new Read(1)));
        Assert.Null(Assert.IsType<ReadIndexResponse>(Driver.Receive(new ReadIndexRequest(Peers.Header(2, 2)))).Index);
        Driver.Apply(2);
        Assert.Empty(Driver.Step(new Read(2)).OfType<ReadFailed>());
    }

    [Fact]
    public void A_leader_of_three_voters_answers_a_voters_ReadIndex_request_without_a_heartbeat_round()
    {
        Driver.ElectAndServe();
        Assert.Equal(2, Assert.IsType<ReadIndexResponse>(Driver.Receive(new ReadIndexRequest(Peers.Header(3, 2)))).Index);
        Assert.All(Driver.Effects.OfType<Send>(), told => Assert.Equal(2, ((AppendRequest)told.Request).Commit));
        Assert.NotNull(Driver.Receive(new ReadIndexRequest(Peers.Header(3, 2))));
        Assert.Empty(Driver.Effects.OfType<Send>());
    }

    [Theory]
    [InlineData(4, 2, null)] // no voter
    [InlineData(3, 1, null)] // of another term
    [InlineData(3, 3, null)]
    [InlineData(3, 2, 33)] // with another disk
    public void A_ReadIndex_request_from_a_nonvoter_or_another_term_waits_for_a_heartbeat_round(int from, int term, int? disk)
    {
        Driver.ElectAndServe();
        Assert.Null(Driver.Receive(new ReadIndexRequest(Peers.Header(from, term, disk))));
        Driver.Ack(2, Driver.LastHeartbeat(2));
        Assert.Equal(2, Assert.IsType<ReadIndexResponse>(Driver.Reply()).Index);
    }

    [Fact]
    public void A_leader_of_five_voters_needs_a_heartbeat_round_to_answer_a_voters_ReadIndex_request()
    {
        Driver = new(terms: [1], voters: 5);
        Driver.ElectAndServe();
        Assert.Null(Driver.Receive(new ReadIndexRequest(Peers.Header(3, 2))));
        Assert.NotEmpty(Driver.Effects.OfType<Send>());
    }

    [Fact]
    public void A_single_voter_confirms_its_own_reads()
    {
        Driver = new(terms: [1], voters: 1);
        Driver.StartCampaign();
        Driver.Save();
        Driver.Save();
        Driver.Apply(2);
        Assert.Equal([new ReadConfirmed(1, 2)], Driver.Step(new Read(1)));
    }

    [Fact]
    public void A_follower_has_several_ReadIndex_requests_in_flight_and_each_response_confirms_only_its_own_reads()
    {
        Driver.ReceiveHeartbeat();
        var first = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(1))));
        var second = Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(2))));
        Assert.Equal([new ReadConfirmed(1, 7)], Driver.Respond(first, new ReadIndexResponse(Peers.Header(2, 1), 0, 7)));
        Assert.Equal([new ReadConfirmed(2, 8)], Driver.Respond(second, new ReadIndexResponse(Peers.Header(2, 1), 0, 8)));
    }

    [Fact]
    public void A_followers_read_waits_while_all_its_ReadIndex_requests_are_in_flight()
    {
        Driver = new(terms: [1], with: options => options with { ReadRounds = 1 });
        Driver.ReceiveHeartbeat();
        Driver.Step(new Read(1));
        var first = Driver.LastSent(2);
        Assert.IsType<ReadIndexRequest>(first.Request);
        Assert.Empty(Driver.Step(new Read(2)));
        Driver.Respond(first, new ReadIndexResponse(Peers.Header(2, 1), 0, 7));
        Assert.Equal(new ReadConfirmed(1, 7), Driver.Effects[0]);
        var second = Assert.IsType<Send>(Driver.Effects[1]);
        Assert.Equal([new ReadConfirmed(2, 8)], Driver.Respond(second, new ReadIndexResponse(Peers.Header(2, 1), 0, 8)));
    }

    [Fact]
    public void A_follower_fails_a_read_if_its_ReadIndex_request_fails_or_returns_no_index()
    {
        Driver.ReceiveHeartbeat();
        Driver.Step(new Read(1));
        Assert.Equal([new ReadFailed(1)], Driver.Step(new RequestFailed(Peers.Name(2), Driver.LastSent(2).Sequence)));
        Driver.Step(new Read(2));
        Assert.Equal([new ReadFailed(2)], Driver.Respond(Driver.LastSent(2), new ReadIndexResponse(Peers.Header(2, 1), 0, null)));
    }

    [Fact]
    public void A_follower_without_a_leader_fails_a_linearizable_read_immediately()
    {
        Assert.Equal([new ReadFailed(1)], Driver.Step(new Read(1)));
        Driver.ReceiveHeartbeat();
        Driver.AdvanceClock(1000);
        Assert.Contains(new ReadFailed(2), Driver.Step(new Read(2)));
    }

    [Fact]
    public void A_follower_that_receives_a_ReadIndex_request_returns_no_read_index()
    {
        Driver.ReceiveHeartbeat();
        Assert.Null(Assert.IsType<ReadIndexResponse>(Driver.Receive(new ReadIndexRequest(Peers.Header(3, 1)))).Index);
    }
}
