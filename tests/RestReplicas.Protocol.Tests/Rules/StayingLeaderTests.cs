namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Staying leader: a leader stays while a majority answers, and is deposed by a newer term or a hanging disk.</summary>
public sealed class StayingLeaderTests : ReplicaTestBase
{
    public StayingLeaderTests() => Driver.ElectAndServe();

    [Fact]
    public void A_leader_steps_down_after_QuorumTimeout_without_responses_from_a_majority()
    {
        Driver.TickAndAckFor(500);
        Assert.DoesNotContain(Driver.TickFor(700), e => e is LeaseCall.Release);
        Assert.Equal(Role.Leader, Driver.View.Role);
        Driver.TickFor(100);
        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.Contains("no majority", Driver.View.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_waits_twice_as_long_for_its_first_majority_and_does_not_serve_meanwhile()
    {
        Driver = new(terms: [1]);
        Driver.Elect();

        Driver.TickFor(1500);
        Assert.Equal((Role.Leader, false), (Driver.View.Role, Driver.View.Serving));
        Driver.TickFor(100);
        Assert.Contains("no majority answered for 1600 ms", Driver.View.Refusal, StringComparison.Ordinal);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_leader_of_three_voters_keeps_serving_while_one_follower_responds()
    {
        for (var i = 0; i < 50; i++)
        {
            Driver.TickFor(100);
            Driver.Ack(2, Driver.LastHeartbeat(2));
        }

        Assert.True(Driver.View.Serving);
    }

    [Fact]
    public void QuorumTimeout_is_measured_from_sending_a_heartbeat_and_not_from_receiving_its_response()
    {
        Driver.TickFor(110);
        var sent = Driver.Now;
        var heartbeat = Driver.LastHeartbeat(2);
        Driver.TickFor(600);
        Driver.Ack(2, heartbeat);
        while (Driver.View.Role == Role.Leader)
        {
            Driver.TickFor(10);
        }

        Assert.InRange((Driver.Now.Clock - sent.Clock).TotalMilliseconds, 690, 800);
    }

    [Fact]
    public void A_leader_counts_log_mismatch_responses_as_contact_with_a_quorum()
    {
        for (var i = 0; i < 20; i++)
        {
            Driver.Propose();
            var batch = Driver.LastBatch(2);
            Driver.TickFor(100);
            Driver.Respond(batch, Peers.Mismatch(2, batch, Driver.Now, hint: Peers.At(2, 2)));
        }

        Assert.True(Driver.View.Serving);
    }

    [Fact]
    public void A_leader_steps_down_if_it_gets_responses_only_from_nodes_with_unknown_disk_ids()
    {
        for (var i = 0; i < 8; i++)
        {
            Driver.TickFor(100);
            foreach (var follower in (int[])[2, 3])
            {
                var heartbeat = Driver.LastHeartbeat(follower);
                Driver.Respond(heartbeat, Peers.Mismatch(follower, heartbeat, Driver.Now, Position.Zero, disk: follower * 11));
            }
        }

        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_leader_steps_down_if_it_receives_only_responses_of_an_older_term()
    {
        for (var i = 0; i < 8; i++)
        {
            Driver.TickFor(100);
            var heartbeat = Driver.LastHeartbeat(2);
            var answer = Peers.Matched(2, heartbeat, Driver.Now);
            Driver.Respond(heartbeat, answer with { Header = Peers.Header(2, term: 1) });
        }

        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_steps_down_instead_of_accepting_a_write()
    {
        Driver.AdvanceClock(5000);
        Assert.Contains(Driver.Step(new Propose([new byte[] { 1 }])), e => e is NotProposed);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_fails_a_pending_read_despite_a_heartbeat_response()
    {
        Driver.Step(new Read(1));
        var heartbeat = Driver.LastHeartbeat(2);
        var answer = Peers.Matched(2, heartbeat, Driver.Now);
        Driver.AdvanceClock(5000);
        Assert.Contains(new ReadFailed(1), Driver.Respond(heartbeat, answer));
        Assert.DoesNotContain(Driver.Effects, e => e is ReadConfirmed);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_steps_down_instead_of_committing()
    {
        Driver.Propose();
        Driver.Save();
        var batch = Driver.LastBatch(2);
        var answer = Peers.Matched(2, batch, Driver.Now);
        var commit = Driver.View.Commit;
        Driver.AdvanceClock(5000);
        Driver.Respond(batch, answer);
        Assert.Equal((Role.Follower, commit), (Driver.View.Role, Driver.View.Commit));
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_returns_no_read_index_to_a_follower()
    {
        Driver.AdvanceClock(5000);
        Assert.Null(Assert.IsType<ReadIndexResponse>(Driver.Receive(new ReadIndexRequest(Peers.Header(2, 2)))).Index);
    }

    [Fact]
    public void A_leader_steps_down_and_saves_the_new_term_when_a_response_has_a_higher_term()
    {
        Driver.TickFor(100);
        Driver.Respond(Driver.LastHeartbeat(2), Peers.OlderTerm(2, term: 7));
        Assert.Equal((Role.Follower, new Term(7)), (Driver.View.Role, Driver.View.Term));
        Assert.Contains(Driver.Effects, e => e is Save { Hard: { Term.Value: 7, VotedFor: null } });
    }

    [Fact]
    public void A_leader_follows_another_leader_whose_heartbeat_has_a_higher_term()
    {
        Driver.Receive(Peers.Heartbeat(3, term: 7));
        Assert.Equal((Role.Follower, new Term(7), Peers.Name(3)), (Driver.View.Role, Driver.View.Term, Driver.View.Leader));
    }

    [Fact]
    public void A_leader_whose_save_hangs_steps_down_after_SaveLimit()
    {
        Driver.Propose();
        Driver.Ack(2, Driver.LastBatch(2));
        Driver.TickAndAckFor(2000);
        Assert.Equal(Role.Leader, Driver.View.Role);
        Driver.TickAndAckFor(10);
        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.DoesNotContain(Driver.TickFor(5000), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_leader_whose_apply_makes_no_progress_orders_a_successor_and_steps_down_after_SaveLimit()
    {
        CommitWithoutApplying();
        Driver.TickAndAckFor(2000);
        Assert.Equal(Role.Leader, Driver.View.Role);

        Assert.Contains(Driver.TickAndAckFor(10), e => e is Send { Request: TransferRequest });
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_follower_whose_apply_makes_no_progress_does_not_campaign_until_it_continues()
    {
        var follower = new ReplicaDriver(terms: [1, 1], with: options => options with { SaveLimit = TimeSpan.FromMilliseconds(100) });
        follower.Receive(Peers.Heartbeat(2, term: 1, previous: new(new(1), 2), commit: 2));
        Assert.DoesNotContain(follower.TickFor(5000), e => e is LeaseCall.Acquire);

        follower.Apply(2);
        follower.TickUntil<LeaseCall.Acquire>();
    }

    [Fact]
    public void A_leader_whose_apply_is_slow_stays_until_it_stops_making_progress()
    {
        CommitWithoutApplying();
        for (var second = 0; second < 10; second++)
        {
            Driver.TickAndAckFor(1000);
            Driver.Step(new Tick { HasStoreAdvanced = true });
        }

        Assert.Equal(Role.Leader, Driver.View.Role);
        Driver.TickAndAckFor(2010);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void The_time_of_an_apply_counts_from_the_last_entry_that_was_applied()
    {
        CommitWithoutApplying();
        CommitWithoutApplying();
        Driver.TickAndAckFor(1500);
        Driver.Apply(Driver.View.Commit - 1);
        Driver.TickAndAckFor(1500);
        Driver.Apply(Driver.View.Commit);
        Driver.TickAndAckFor(5000);

        Assert.Equal(Role.Leader, Driver.View.Role);
    }

    [Fact]
    public void A_leader_whose_save_hangs_asks_the_most_caught_up_voter_to_take_over_and_steps_down()
    {
        Driver.Propose();
        Driver.Ack(3, Driver.LastBatch(3));
        Driver.TickAndAckFor(2000);
        Assert.DoesNotContain(Driver.Effects, e => e is Send { Request: TransferRequest });
        Driver.TickFor(10);
        var send = Assert.IsType<Send>(Driver.Effects[0]);
        var order = Assert.IsType<TransferRequest>(send.Request);
        Assert.Equal((Peers.Name(3), Peers.At(2, 3), ReplicaDriver.ElectionSilence), (send.To, order.Last, order.Within));
        Assert.Contains(new LeaseCall.Release("t1"), Driver.Effects);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_leader_that_stepped_down_waits_a_random_delay_before_it_tries_to_acquire_the_lease()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Driver = new(terms: [1], seed: seed);
            Driver.ElectAndServe();
            Driver.TickUntil<LeaseCall.Release>();
            Driver.Step(new LeaseResponse.Lost());
            var wait = Driver.TickUntil<LeaseCall.Acquire>();
            Assert.InRange(wait, 500, 1010);
            waits.Add(wait);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Fact]
    public void A_node_reports_why_it_stepped_down_until_it_hears_a_new_leader()
    {
        Driver.TickFor(800);
        Assert.Contains("no majority", Driver.View.Refusal, StringComparison.Ordinal);
        Driver.Receive(Peers.Heartbeat(3, term: 7));
        Assert.Null(Driver.View.Refusal);
    }

    [Fact]
    public void A_leader_that_steps_down_releases_the_lease_and_fails_pending_reads()
    {
        Driver.Step(new Read(1));
        Driver.Step(new Read(2));
        Driver.AdvanceClock(800);
        Driver.Tick();
        Assert.Equal([new LeaseCall.Release("t1"), new ReadFailed(1), new ReadFailed(2)], Driver.Effects);
    }

    [Fact]
    public void A_single_voter_stays_leader_and_commits_without_any_responses()
    {
        Driver = new(terms: [1], voters: 1);
        Driver.StartCampaign();
        Driver.Save();
        Driver.Save();
        Driver.Apply(2);
        Driver.TickFor(5000);
        Assert.True(Driver.View.Serving);
        Driver.Propose();
        Assert.Equal(2, Driver.View.Commit);
        Driver.Save();
        Assert.Equal(3, Driver.View.Commit);
    }

    private void CommitWithoutApplying()
    {
        Driver.Propose();
        Driver.Save();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(Driver.View.Last.Index, Driver.View.Commit);
    }
}
