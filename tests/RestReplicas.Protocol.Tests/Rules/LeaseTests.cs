namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Two authorities and Staying leader: the lease says who may try; losing it costs nobody leadership, but for the strict rule.</summary>
public sealed class LeaseTests : BenchTest
{
    private static readonly Func<ReplicaOptions, ReplicaOptions> Strict =
        o => o with { Lease = new() { StepDownOnLoss = true } };

    [Fact]
    public void A_voter_tries_to_acquire_the_lease_only_after_the_election_timeout()
    {
        Bench.Hear();
        Assert.Empty(Bench.Pass(990).OfType<LeaseCall>());
        Assert.Single(Bench.Pass(10).OfType<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_without_a_leader_has_only_one_lease_request_to_Redis_in_flight()
    {
        Assert.Single(Bench.Tick().OfType<LeaseCall.Acquire>());
        Assert.Empty(Bench.Pass(5000).OfType<LeaseCall>());
        Assert.Empty(Bench.Step(new LeaseFreed()).OfType<LeaseCall>());
    }

    [Fact]
    public void A_voter_tries_to_acquire_the_lease_as_soon_as_the_holder_releases_it()
    {
        Bench.Tick();
        Bench.Step(new LeaseAnswer.HeldByOther("t9", TimeSpan.FromSeconds(5)));
        Assert.Empty(Bench.Tick().OfType<LeaseCall>());
        Assert.Single(Bench.Step(new LeaseFreed()).OfType<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_releases_a_lease_that_is_granted_after_it_heard_a_leader()
    {
        Bench.Tick();
        Bench.Hear();
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Step(Bench.Granted()));
        Assert.Null(Bench.View.Lease.Token);
    }

    [Fact]
    public void A_failed_campaign_releases_the_lease_immediately()
    {
        Bench.Stand();
        Bench.Step(new RequestFailed(Peers.Name(2), Bench.LastSent(2).Sequence));
        Assert.Empty(Bench.Effects);
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Step(new RequestFailed(Peers.Name(3), Bench.LastSent(3).Sequence)));
    }

    [Fact]
    public void A_leader_renews_its_lease_every_second()
    {
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        Bench.Step(Bench.Granted());
        for (var i = 0; i < 3; i++)
        {
            Assert.DoesNotContain(Bench.PassAsLeader(990), e => e is LeaseCall);
            Assert.Contains(Bench.PassAsLeader(10), e => e is LeaseCall.Renew);
            Bench.Step(Bench.Granted());
        }
    }

    [Fact]
    public void A_leader_that_loses_its_lease_keeps_serving_in_failsafe_state_and_reacquires_the_lease()
    {
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        Bench.Step(new LeaseAnswer.Lost());
        Assert.True(Bench.View.Serving);
        Assert.Equal(LeaseState.Failsafe, Bench.View.Lease.State);

        Assert.Contains(Bench.PassAsLeader(1000), e => e is LeaseCall.Acquire);
        Bench.Step(Bench.Granted());
        Assert.Equal(new LeaseView(LeaseState.Held, "t2"), Bench.View.Lease);
    }

    [Fact]
    public void A_leader_keeps_serving_and_retries_the_lease_renewal_while_Redis_is_unreachable()
    {
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        for (var i = 0; i < 10; i++)
        {
            Bench.Step(new LeaseAnswer.Unknown());
            Assert.True(Bench.View.Serving);
            Assert.Equal(LeaseState.Failsafe, Bench.View.Lease.State);
            Assert.Contains(Bench.PassAsLeader(1000), e => e is LeaseCall.Renew);
        }
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_that_loses_its_lease_steps_down()
    {
        Bench = new(terms: [1], with: Strict);
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        Bench.Step(Bench.Granted());
        Assert.Contains(Bench.PassAsLeader(1000), e => e is LeaseCall.Renew);
        Bench.Step(new LeaseAnswer.Lost());
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_steps_down_when_its_lease_expires_while_Redis_is_unreachable()
    {
        Bench = new(terms: [1], with: Strict);
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        Bench.Step(new LeaseAnswer.Unknown());
        Bench.PassAsLeader(4500);
        Assert.Equal(Role.Leader, Bench.View.Role);
        Bench.PassAsLeader(500);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_late_renewal_response_does_not_restore_a_released_lease()
    {
        Bench.Serve();
        Bench.PassUntil<LeaseCall.Renew>();
        Bench.Answer(Bench.LastSent(2), Peers.OlderTerm(2, term: 9));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
        Bench.Step(Bench.Granted());
        Assert.Null(Bench.View.Lease.Token);
        Assert.DoesNotContain(Bench.Effects, e => e is Send);
    }

    [Fact]
    public void A_voter_campaigns_without_a_lease_once_Redis_is_unreachable_for_GiveUpAfter_plus_a_random_delay()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Bench = new(terms: [1], seed: seed);
            Bench.Tick();
            var passed = 0;
            while (!Bench.Effects.Any(Peers.AsksForVote))
            {
                passed += 10;
                Bench.Sleep(10);
                Bench.Step(new LeaseAnswer.Unknown());
                if (!Bench.Effects.Any(Peers.AsksForVote))
                {
                    Bench.Tick();
                }
            }

            Assert.InRange(passed, 3000, 4010);
            waits.Add(passed);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Fact]
    public void A_voter_does_not_campaign_without_a_lease_while_Redis_responds_occasionally()
    {
        Bench.Tick();
        for (var i = 0; i < 20; i++)
        {
            Bench.Pass(400);
            Bench.Step(i % 5 == 4 ? new LeaseAnswer.HeldByOther($"t{i}", TimeSpan.FromSeconds(5)) : new LeaseAnswer.Unknown());
            Assert.Equal(Role.Follower, Bench.View.Role);
        }
    }

    [Fact]
    public void With_StepDownOnLoss_a_voter_never_campaigns_without_a_lease()
    {
        Bench = new(terms: [1], with: Strict);
        Bench.Tick();
        for (var i = 0; i < 50; i++)
        {
            Assert.All(Bench.Pass(400).ButAnnouncements(), e => Assert.IsType<LeaseCall.Acquire>(e));
            Assert.All(Bench.Step(new LeaseAnswer.Unknown()), e => Assert.IsType<LeaseCall.Acquire>(e));
            Assert.Equal(Role.Follower, Bench.View.Role);
        }
    }

    [Fact]
    public void Without_Redis_a_voter_campaigns_after_a_random_delay_of_at_most_the_election_timeout()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Bench = new(terms: [1], seed: seed, with: o => o with { Lease = null });
            var wait = Bench.PassUntil(Peers.AsksForVote);
            Assert.InRange(wait, 10, 1010);
            waits.Add(wait);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Fact]
    public void A_campaign_without_a_lease_continues_when_Redis_reports_another_lease_holder()
    {
        // Redis comes back, with somebody else's lease in it, while n1 stands without one.
        Bench.Tick();
        for (var i = 0; i < 500 && Bench.View.Role == Role.Follower; i++)
        {
            Bench.Step(new LeaseAnswer.Unknown());
            Bench.Pass(200);
        }

        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.Step(new LeaseAnswer.HeldByOther("t9", TimeSpan.FromSeconds(5)));
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.AllGrant();
        Bench.Save();
        Bench.AllGrant();
        Assert.Equal(Role.Leader, Bench.View.Role);
    }
}
