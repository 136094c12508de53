namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Staying leader: a leader stays while a majority answers, and is deposed by a newer term or a hanging disk.</summary>
public sealed class StayingLeaderTests : BenchTest
{
    public StayingLeaderTests() => Bench.Serve();

    [Fact]
    public void A_leader_steps_down_after_QuorumTimeout_without_responses_from_a_majority()
    {
        Bench.PassAsLeader(500);
        Assert.DoesNotContain(Bench.Pass(700), e => e is LeaseCall.Release);
        Assert.Equal(Role.Leader, Bench.View.Role);
        Bench.Pass(100);
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.Contains("no majority", Bench.View.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_of_three_keeps_serving_while_one_follower_responds()
    {
        for (var i = 0; i < 50; i++)
        {
            Bench.Pass(100);
            Bench.Match(2, Bench.LastHeartbeat(2));
        }

        Assert.True(Bench.View.Serving);
    }

    [Fact]
    public void QuorumTimeout_is_measured_from_sending_a_heartbeat_and_not_from_receiving_its_response()
    {
        Bench.Pass(110);
        var sent = Bench.Now;
        var heartbeat = Bench.LastHeartbeat(2);
        Bench.Pass(600);
        Bench.Match(2, heartbeat);
        while (Bench.View.Role == Role.Leader)
        {
            Bench.Pass(10);
        }

        Assert.InRange((Bench.Now.Clock - sent.Clock).TotalMilliseconds, 690, 800);
    }

    [Fact]
    public void A_leader_counts_log_mismatch_responses_as_contact_with_a_quorum()
    {
        for (var i = 0; i < 20; i++)
        {
            Bench.Propose();
            var batch = Bench.LastBatch(2);
            Bench.Pass(100);
            Bench.Answer(batch, Peers.Mismatch(2, batch, Bench.Now, hint: Peers.At(2, 2)));
        }

        Assert.True(Bench.View.Serving);
    }

    [Fact]
    public void A_leader_steps_down_if_only_disk_ids_that_are_not_in_the_configuration_respond()
    {
        for (var i = 0; i < 8; i++)
        {
            Bench.Pass(100);
            foreach (var follower in (int[])[2, 3])
            {
                var heartbeat = Bench.LastHeartbeat(follower);
                Bench.Answer(heartbeat, Peers.Mismatch(follower, heartbeat, Bench.Now, Position.Zero, disk: follower * 11));
            }
        }

        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_leader_steps_down_if_it_receives_only_responses_of_an_older_term()
    {
        for (var i = 0; i < 8; i++)
        {
            Bench.Pass(100);
            var heartbeat = Bench.LastHeartbeat(2);
            var answer = Peers.Matched(2, heartbeat, Bench.Now);
            Bench.Answer(heartbeat, answer with { Header = Peers.Header(2, term: 1) });
        }

        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_steps_down_instead_of_accepting_a_write()
    {
        Bench.Sleep(5000);
        Assert.Contains(Bench.Step(new Propose([new byte[] { 1 }])), e => e is NotProposed);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_fails_a_pending_read_despite_a_heartbeat_response()
    {
        Bench.Step(new Read(1));
        var heartbeat = Bench.LastHeartbeat(2);
        var answer = Peers.Matched(2, heartbeat, Bench.Now);
        Bench.Sleep(5000);
        Assert.Contains(new ReadFailed(1), Bench.Answer(heartbeat, answer));
        Assert.DoesNotContain(Bench.Effects, e => e is ReadConfirmed);
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_steps_down_instead_of_committing()
    {
        Bench.Propose();
        Bench.Save();
        var batch = Bench.LastBatch(2);
        var answer = Peers.Matched(2, batch, Bench.Now);
        var commit = Bench.View.Commit;
        Bench.Sleep(5000);
        Bench.Answer(batch, answer);
        Assert.Equal((Role.Follower, commit), (Bench.View.Role, Bench.View.Commit));
    }

    [Fact]
    public void A_leader_resuming_from_a_long_pause_answers_a_ReadIndex_request_without_an_index()
    {
        Bench.Sleep(5000);
        Assert.Null(Assert.IsType<ReadIndexResponse>(Bench.Ask(new ReadIndexRequest(Peers.Header(2, 2)))).Index);
    }

    [Fact]
    public void A_leader_steps_down_and_saves_the_new_term_when_a_response_has_a_higher_term()
    {
        Bench.Pass(100);
        Bench.Answer(Bench.LastHeartbeat(2), Peers.OlderTerm(2, term: 7));
        Assert.Equal((Role.Follower, new Term(7)), (Bench.View.Role, Bench.View.Term));
        Assert.Contains(Bench.Effects, e => e is Save { Hard: { Term.Value: 7, VotedFor: null } });
    }

    [Fact]
    public void A_leader_follows_another_leader_whose_heartbeat_has_a_higher_term()
    {
        Bench.Ask(Peers.Heartbeat(3, term: 7));
        Assert.Equal((Role.Follower, new Term(7), Peers.Name(3)), (Bench.View.Role, Bench.View.Term, Bench.View.Leader));
    }

    [Fact]
    public void A_leader_whose_save_hangs_steps_down_after_SaveLimit()
    {
        Bench.Propose();
        Bench.Match(2, Bench.LastBatch(2));
        Bench.PassAsLeader(2000);
        Assert.Equal(Role.Leader, Bench.View.Role);
        Bench.PassAsLeader(10);
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.DoesNotContain(Bench.Pass(5000), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_leader_whose_save_hangs_sends_a_transfer_request_to_the_most_caught_up_voter_and_steps_down()
    {
        Bench.Propose();
        Bench.Match(3, Bench.LastBatch(3));
        Bench.PassAsLeader(2000);
        Assert.DoesNotContain(Bench.Effects, e => e is Send { Request: TransferRequest });
        Bench.Pass(10);
        var send = Assert.IsType<Send>(Bench.Effects[0]);
        var order = Assert.IsType<TransferRequest>(send.Request);
        Assert.Equal((Peers.Name(3), Peers.At(2, 3), Bench.Silence), (send.To, order.Last, order.Within));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_leader_that_stepped_down_waits_a_random_delay_before_it_tries_to_acquire_the_lease()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Bench = new(terms: [1], seed: seed);
            Bench.Serve();
            Bench.PassUntil<LeaseCall.Release>();
            Bench.Step(new LeaseAnswer.Lost());
            var wait = Bench.PassUntil<LeaseCall.Acquire>();
            Assert.InRange(wait, 500, 1010);
            waits.Add(wait);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Fact]
    public void A_node_reports_why_it_stepped_down_until_it_hears_a_new_leader()
    {
        Bench.Pass(800);
        Assert.Contains("no majority", Bench.View.Refusal, StringComparison.Ordinal);
        Bench.Ask(Peers.Heartbeat(3, term: 7));
        Assert.Null(Bench.View.Refusal);
    }

    [Fact]
    public void A_leader_that_steps_down_releases_the_lease_and_fails_pending_reads()
    {
        Bench.Step(new Read(1));
        Bench.Step(new Read(2));
        Bench.Sleep(800);
        Bench.Tick();
        Assert.Equal([new LeaseCall.Release("t1"), new ReadFailed(1), new ReadFailed(2)], Bench.Effects);
    }

    [Fact]
    public void A_single_voter_stays_leader_and_commits_without_any_responses()
    {
        Bench = new(terms: [1], voters: 1);
        Bench.Stand();
        Bench.Save();
        Bench.Save();
        Bench.Apply(2);
        Bench.Pass(5000);
        Assert.True(Bench.View.Serving);
        Bench.Propose();
        Assert.Equal(2, Bench.View.Commit);
        Bench.Save();
        Assert.Equal(3, Bench.View.Commit);
    }
}
