namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Members: who hears no leader says where it is, and the leader feeds it from then on.</summary>
public sealed class AnnouncingTests : ReplicaTestBase
{
    [Fact]
    public void A_node_without_a_leader_announces_itself_to_all_voters_every_one_to_two_seconds()
    {
        Driver = new(with: o => o with { Name = Peers.Name(4), Address = Address });
        Assert.Empty(Driver.TickFor(990).OfType<Send>());
        List<int> waits = [];
        for (var i = 0; i < 6; i++)
        {
            waits.Add(Driver.TickUntil<Send>());
            var sends = Driver.Effects.OfType<Send>().ToList();
            Assert.Equal([1, 2, 3], sends.Select(send => Peers.Number(send.To)));
            Assert.All(sends, send => Assert.Equal(Address, Assert.IsType<AnnounceRequest>(send.Request).Address));
        }

        Assert.All(waits[1..], w => Assert.InRange(w, 1000, 2010));
    }

    [Fact]
    public void A_node_announces_itself_to_the_other_voters_named_in_its_settings_or_its_log()
    {
        Driver = new(terms: [1], voters: 3, with: o => o with { Voters = [Peers.Name(1), Peers.Name(7)], Lease = new() });
        var told = Driver.TickFor(10_000).OfType<Send>().Select(s => Peers.Number(s.To)).Distinct();
        Assert.Equal([2, 3, 7], told.Order());
    }

    [Fact]
    public void A_node_announces_itself_to_known_learners_too_which_may_have_become_voters()
    {
        Driver = new(terms: [1], isVoter: false);
        Driver.Step(new PeersKnown([Peers.Name(7)]));
        Assert.Contains(Driver.TickFor(2000), effect => effect is Send { To.Value: "n7", Request: AnnounceRequest });
    }

    [Fact]
    public void A_node_that_hears_a_leader_does_not_announce_itself()
    {
        Driver = new(terms: [1], isVoter: false);
        for (var i = 0; i < 50; i++)
        {
            Driver.ReceiveHeartbeat();
            Assert.Empty(Driver.TickFor(100).OfType<Send>());
        }
    }

    [Fact]
    public void A_leader_does_not_announce_itself()
    {
        Driver.ElectAndServe();
        Assert.DoesNotContain(Driver.RunFor(5000), e => e is Send { Request: AnnounceRequest });
    }

    [Fact]
    public void A_leader_answers_an_announcement_with_its_address_and_starts_replicating_to_the_new_node()
    {
        Driver.ElectAndServe();
        var answer = Assert.IsType<AnnounceResponse>(Driver.Receive(Peers.Announce(4)));
        Assert.Equal((ReplicaDriver.Self, Driver.Options.Address), (answer.Leader, answer.Address));
        var batch = Assert.Single(Driver.Effects.OfType<Send>());
        Assert.Equal((Peers.Name(4), true), (batch.To, batch.IsBatch));
        Assert.Contains(Driver.TickFor(100).OfType<Send>(), s => s.To == Peers.Name(4) && !s.IsBatch);
    }

    [Fact]
    public void A_follower_answers_an_announcement_with_the_leaders_address_and_does_nothing_else()
    {
        Driver.ReceiveHeartbeat();
        var answer = Assert.IsType<AnnounceResponse>(Driver.Receive(Peers.Announce(4)));
        Assert.Equal((Peers.Name(2), new NodeAddress("http://n2", "http://n2:9")), (answer.Leader, answer.Address));
        Assert.Single(Driver.Effects);
    }

    [Fact]
    public void A_follower_whose_leader_is_silent_answers_an_announcement_without_naming_a_leader()
    {
        Driver.ReceiveHeartbeat();
        Driver.AdvanceClock(1000);
        var answer = Assert.IsType<AnnounceResponse>(Driver.Receive(Peers.Announce(4)));
        Assert.Equal((null, null), (answer.Leader, answer.Address));
    }

    [Fact]
    public void A_node_announces_itself_to_the_leader_as_soon_as_a_voter_names_that_leader()
    {
        Announce();
        var send = Assert.Single(Driver.Respond(Driver.LastSent(2), NamesLeader(2, leader: 3)).OfType<Send>());
        Assert.Equal(Peers.Name(3), send.To);
        Assert.IsType<AnnounceRequest>(send.Request);
    }

    [Theory]
    [InlineData(2)] // the answering node itself: it knows now
    [InlineData(1)] // this node, as far as that one knows
    public void A_node_does_not_follow_a_leader_hint_that_points_to_the_responding_voter_or_to_the_node_itself(int leader)
    {
        Announce();
        Assert.Empty(Driver.Respond(Driver.LastSent(2), NamesLeader(2, leader)));
    }

    [Fact]
    public void A_node_that_hears_a_leader_again_ignores_a_late_response_to_its_announcement()
    {
        Announce();
        var announced = Driver.LastSent(2);
        Driver.ReceiveHeartbeat();
        Assert.Empty(Driver.Respond(announced, NamesLeader(2, leader: 3)));
    }

    [Fact]
    public void An_announcement_with_a_higher_term_does_not_change_the_leaders_term()
    {
        Driver.ElectAndServe();
        Driver.Receive(Peers.Announce(4, term: 9, blank: false));
        Assert.Equal((Role.Leader, new Term(2)), (Driver.View.Role, Driver.View.Term));
        Assert.Empty(Driver.Effects.OfType<Save>());
    }

    [Fact]
    public void A_leader_refuses_an_announcement_from_a_node_of_another_cluster()
    {
        Driver.ElectAndServe();
        var foreign = Peers.Announce(4) with { Header = Peers.Header(4, 0) with { Cluster = new(Guid.Empty) } };
        Assert.Equal(RequestRefusal.OtherCluster, Assert.IsType<RefusedResponse>(Driver.Receive(foreign)).Why);
        Assert.Null(Driver.Follower(4));
    }

    [Fact]
    public void A_leader_ignores_an_announcement_from_another_node_that_uses_the_leaders_own_name()
    {
        Driver.ElectAndServe();
        Driver.Receive(Peers.Announce(1, disk: 11));
        Assert.Equal([2, 3], Driver.View.Followers.Select(f => Peers.Number(f.Name)));
        Assert.Empty(Driver.Effects.OfType<Send>());
    }

    [Fact]
    public void A_repeated_announcement_does_not_reset_a_learners_replication_progress()
    {
        Driver.ElectAndServe();
        Driver.Join(4);
        Assert.Equal(2, Driver.Follower(4)!.Match);
        Driver.Receive(Peers.Announce(4));
        Assert.Empty(Driver.Effects.OfType<Send>());
        Assert.Equal(2, Driver.Follower(4)!.Match);
    }

    [Fact]
    public void A_leader_replicates_to_at_most_64_nodes()
    {
        Driver.ElectAndServe();
        for (var i = 4; i < 200; i++)
        {
            Assert.IsType<AnnounceResponse>(Driver.Receive(Peers.Announce(i)));
        }

        Assert.Equal(64, Driver.View.Followers.Count);
    }

    [Fact]
    public void A_leader_drops_a_learner_after_30_seconds_of_silence_and_lets_it_rejoin()
    {
        Driver.ElectAndServe();
        Driver.Join(4);
        Driver.Unresponsive.Add(4);
        Driver.RunFor(29_000);
        Assert.NotNull(Driver.Follower(4));
        Driver.RunFor(1500);
        Assert.Null(Driver.Follower(4));

        Driver.Unresponsive.Clear();
        Driver.Join(4);
        Assert.Equal(Driver.View.Last.Index, Driver.Follower(4)!.Match);
    }

    [Fact]
    public void A_leader_drops_a_node_that_announced_itself_and_never_responded()
    {
        Driver.ElectAndServe();
        Driver.Unresponsive.Add(4);
        Driver.Receive(Peers.Announce(4));
        Driver.RunFor(31_000);
        Assert.Null(Driver.Follower(4));
    }

    private static NodeAddress Address => new("http://four", "http://four:9");

    private static AnnounceResponse NamesLeader(int from, int leader) =>
        new(Peers.Header(from, 1), 0, Peers.Name(leader), new($"http://n{leader}", $"http://n{leader}:9"));

    /// <summary>n1 was wiped long ago, and tells n2 where it is.</summary>
    private void Announce()
    {
        Driver = new(terms: [1], isVoter: false);
        Driver.TickUntil(e => e is Send { To.Value: "n2" });
    }
}
