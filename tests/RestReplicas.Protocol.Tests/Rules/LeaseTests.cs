namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Two authorities and Staying leader: losing the lease deposes a leader only with StepDownOnLoss.</summary>
public sealed class LeaseTests : ReplicaTestBase
{
    private static readonly Func<ReplicaOptions, ReplicaOptions> WithStepDownOnLoss =
        o => o with { Lease = new() { StepDownOnLoss = true } };

    [Fact]
    public void A_voter_tries_to_acquire_the_lease_only_after_the_election_timeout()
    {
        Driver.ReceiveHeartbeat();
        Assert.Empty(Driver.TickFor(990).OfType<LeaseCall>());
        Assert.Single(Driver.TickFor(10).OfType<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_without_a_leader_has_only_one_lease_request_to_Redis_in_flight()
    {
        Assert.Single(Driver.Tick().OfType<LeaseCall.Acquire>());
        Assert.Empty(Driver.TickFor(5000).OfType<LeaseCall>());
        Assert.Empty(Driver.Step(new LeaseFreed()).OfType<LeaseCall>());
    }

    [Fact]
    public void A_voter_tries_to_acquire_the_lease_as_soon_as_the_holder_releases_it()
    {
        Driver.Tick();
        Driver.Step(new LeaseResponse.HeldByOther("t9", TimeSpan.FromSeconds(5)));
        Assert.Empty(Driver.Tick().OfType<LeaseCall>());
        Assert.Single(Driver.Step(new LeaseFreed()).OfType<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_releases_a_lease_that_is_granted_after_the_voter_has_found_a_leader()
    {
        Driver.Tick();
        Driver.ReceiveHeartbeat();
        Assert.Equal([new LeaseCall.Release("t1")], Driver.Step(Driver.GrantLease()));
        Assert.Null(Driver.View.Lease.Token);
    }

    [Fact]
    public void A_failed_campaign_releases_the_lease_immediately()
    {
        Driver.StartCampaign();
        Driver.Step(new RequestFailed(Peers.Name(2), Driver.LastSent(2).Sequence));
        Assert.Empty(Driver.Effects);
        Assert.Equal([new LeaseCall.Release("t1")], Driver.Step(new RequestFailed(Peers.Name(3), Driver.LastSent(3).Sequence)));
    }

    [Fact]
    public void A_leader_renews_its_lease_every_second()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        Driver.Step(Driver.GrantLease());
        for (var i = 0; i < 3; i++)
        {
            Assert.DoesNotContain(Driver.TickAndAckFor(990), e => e is LeaseCall);
            Assert.Contains(Driver.TickAndAckFor(10), e => e is LeaseCall.Renew);
            Driver.Step(Driver.GrantLease());
        }
    }

    [Fact]
    public void A_leader_that_loses_its_lease_keeps_serving_and_reacquires_the_lease()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        Driver.Step(new LeaseResponse.Lost());
        Assert.True(Driver.View.Serving);
        Assert.Equal(LeaseState.Failsafe, Driver.View.Lease.State);

        Assert.Contains(Driver.TickAndAckFor(1000), e => e is LeaseCall.Acquire);
        Driver.Step(Driver.GrantLease());
        Assert.Equal(new LeaseView(LeaseState.Held, "t2"), Driver.View.Lease);
    }

    [Fact]
    public void A_leader_keeps_serving_and_retries_the_lease_renewal_while_Redis_is_unreachable()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        for (var i = 0; i < 10; i++)
        {
            Driver.Step(new LeaseResponse.Unknown());
            Assert.True(Driver.View.Serving);
            Assert.Equal(LeaseState.Failsafe, Driver.View.Lease.State);
            Assert.Contains(Driver.TickAndAckFor(1000), e => e is LeaseCall.Renew);
        }
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_that_loses_its_lease_steps_down()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        Driver.Step(Driver.GrantLease());
        Assert.Contains(Driver.TickAndAckFor(1000), e => e is LeaseCall.Renew);
        Driver.Step(new LeaseResponse.Lost());
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_steps_down_when_its_lease_expires_while_Redis_is_unreachable()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        Driver.Step(new LeaseResponse.Unknown());
        Driver.TickAndAckFor(4500);
        Assert.Equal(Role.Leader, Driver.View.Role);
        Driver.TickAndAckFor(500);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_late_renewal_response_does_not_restore_a_released_lease()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<LeaseCall.Renew>();
        Driver.Respond(Driver.LastSent(2), Peers.OlderTerm(2, term: 9));
        Assert.Contains(new LeaseCall.Release("t1"), Driver.Effects);
        Driver.Step(Driver.GrantLease());
        Assert.Null(Driver.View.Lease.Token);
        Assert.DoesNotContain(Driver.Effects, e => e is Send);
    }

    [Fact]
    public void A_voter_campaigns_without_a_lease_once_Redis_is_unreachable_for_GiveUpAfter_plus_a_random_delay()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Driver = new(terms: [1], seed: seed);
            Driver.Tick();
            var passed = 0;
            while (!Driver.Effects.Any(Peers.IsVoteRequest))
            {
                passed += 10;
                Driver.AdvanceClock(10);
                Driver.Step(new LeaseResponse.Unknown());
                if (!Driver.Effects.Any(Peers.IsVoteRequest))
                {
                    Driver.Tick();
                }
            }

            Assert.InRange(passed, 3000, 4010);
            waits.Add(passed);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Theory]
    [InlineData(60_000, 0)]
    [InlineData(1500, 500)]
    public void GiveUpAfter_counts_from_the_failure_of_Redis_also_if_a_leader_was_heard_since(int silentFor, int rest)
    {
        var withoutRedis = new ReplicaDriver(terms: [1], with: o => o with { Lease = null });
        withoutRedis.ReceiveHeartbeat();
        Driver.Step(new RedisChecked(SilentSince: Driver.Now.Clock - TimeSpan.FromMilliseconds(silentFor)));
        Driver.ReceiveHeartbeat();

        Assert.Equal(withoutRedis.TickUntil(Peers.IsVoteRequest) + rest, Driver.TickUntil(Peers.IsVoteRequest));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_answer_of_Redis_to_a_check_or_a_call_ends_its_silence(bool isCheck)
    {
        Driver.Step(new RedisChecked(SilentSince: TimeSpan.Zero));
        Driver.Tick();

        Driver.Step(isCheck ? new RedisChecked(SilentSince: null) : new LeaseResponse.HeldByOther("t9", TimeSpan.FromSeconds(5)));

        Assert.DoesNotContain(Driver.TickFor(2900), Peers.IsVoteRequest);
    }

    [Fact]
    public void With_StepDownOnLoss_a_voter_needs_the_lease_however_long_the_checks_have_failed()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.Step(new RedisChecked(SilentSince: TimeSpan.Zero));

        Assert.DoesNotContain(Driver.TickFor(10_000), Peers.IsVoteRequest);
    }

    [Fact]
    public void A_voter_does_not_campaign_without_a_lease_while_Redis_responds_occasionally()
    {
        Driver.Tick();
        for (var i = 0; i < 20; i++)
        {
            Driver.TickFor(400);
            Driver.Step(i % 5 == 4 ? new LeaseResponse.HeldByOther($"t{i}", TimeSpan.FromSeconds(5)) : new LeaseResponse.Unknown());
            Assert.Equal(Role.Follower, Driver.View.Role);
        }
    }

    [Fact]
    public void With_StepDownOnLoss_a_voter_never_campaigns_without_a_lease()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.Tick();
        for (var i = 0; i < 50; i++)
        {
            Assert.All(Driver.TickFor(400).ExceptAnnouncements(), e => Assert.IsType<LeaseCall.Acquire>(e));
            Assert.All(Driver.Step(new LeaseResponse.Unknown()), e => Assert.IsType<LeaseCall.Acquire>(e));
            Assert.Equal(Role.Follower, Driver.View.Role);
        }
    }

    [Fact]
    public void Without_Redis_a_voter_campaigns_after_a_random_delay_of_at_most_the_election_timeout()
    {
        var waits = new HashSet<int>();
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Driver = new(terms: [1], seed: seed, with: o => o with { Lease = null });
            var wait = Driver.TickUntil(Peers.IsVoteRequest);
            Assert.InRange(wait, 10, 1010);
            waits.Add(wait);
        }

        Assert.True(waits.Count > 4, "each draws its own wait");
    }

    [Fact]
    public void A_campaign_without_a_lease_continues_when_Redis_reports_another_lease_holder()
    {
        // Redis comes back, with somebody else's lease in it, while n1 campaigns without one.
        Driver.Tick();
        for (var i = 0; i < 500 && Driver.View.Role == Role.Follower; i++)
        {
            Driver.Step(new LeaseResponse.Unknown());
            Driver.TickFor(200);
        }

        Assert.Equal(Role.Candidate, Driver.View.Role);
        Driver.Step(new LeaseResponse.HeldByOther("t9", TimeSpan.FromSeconds(5)));
        Assert.Equal(Role.Candidate, Driver.View.Role);
        Driver.AllGrant();
        Driver.Save();
        Driver.AllGrant();
        Assert.Equal(Role.Leader, Driver.View.Role);
    }
}
