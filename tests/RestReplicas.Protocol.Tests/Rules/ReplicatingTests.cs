namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Replicating, from the leader's side: send, count, commit, and bound what a slow follower costs.</summary>
public sealed class ReplicatingTests : ReplicaTestBase
{
    public ReplicatingTests() => Driver.ElectAndServe();

    [Fact]
    public void A_leader_counts_itself_toward_a_commit_only_after_saving_the_entry()
    {
        Driver.Propose();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(2, Driver.View.Commit);
        Driver.Save();
        Assert.Equal(3, Driver.View.Commit);
        Assert.Contains(new Apply(3), Driver.Effects);
    }

    [Fact]
    public void A_proposal_for_a_specific_log_position_is_refused_if_that_position_is_taken()
    {
        var last = Driver.View.Last;
        var proposal = new Propose([new byte[1]], OnlyAt: last with { Index = last.Index + 1 });
        Assert.Contains(Driver.Step(proposal), effect => effect is Proposed);
        Assert.Contains(Driver.Step(proposal), effect => effect is NotProposed);
        Assert.Equal(proposal.OnlyAt, Driver.View.Last);
    }

    [Fact]
    public void A_leader_applies_an_entry_committed_by_both_followers_only_after_saving_the_entry_itself()
    {
        Driver.Propose();
        Driver.AckLastBatches();
        Assert.Equal(3, Driver.View.Commit);
        Assert.DoesNotContain(Driver.Effects, e => e is Apply);
        Assert.Contains(new Apply(3), Driver.Save());
    }

    [Fact]
    public void An_entry_of_an_older_term_is_not_committed_by_counting_replicas()
    {
        // Raft, figure 8: such an entry can still be removed by a leader that has neither.
        Driver = new(terms: [1, 2, 2]);
        Driver.Elect();
        Driver.Save();
        var batch = Driver.LastBatch(2);
        Driver.Respond(batch, Peers.Mismatch(2, batch, Driver.Now, Peers.At(1, 1)));
        var again = Driver.LastBatch(2);
        Assert.Equal(Peers.At(1, 1), ((AppendRequest)again.Request).Previous);
        Driver.Respond(again, Peers.Matched(2, again, Driver.Now) with { Acknowledged = Peers.At(2, 3) });
        Assert.Equal(0, Driver.View.Commit);
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(4, Driver.View.Commit);
    }

    [Fact]
    public void Acknowledgements_from_nodes_with_unknown_disk_ids_do_not_commit_an_entry()
    {
        Driver.Propose();
        Driver.Save();
        foreach (var follower in (int[])[2, 3])
        {
            var batch = Driver.LastBatch(follower);
            Driver.Respond(batch, Peers.Matched(follower, batch, Driver.Now, disk: follower * 11));
        }

        Assert.Equal(2, Driver.View.Commit);
        Assert.All(Driver.View.Followers, f => Assert.False(f.Counts));
    }

    [Fact]
    public void Entries_proposed_while_a_batch_is_in_flight_are_sent_together_in_the_next_batch()
    {
        Driver.Propose();
        var first = Driver.LastBatch(2);
        Driver.Propose();
        Driver.Propose(count: 2);
        Assert.DoesNotContain(Driver.Effects, e => e is Send);

        Driver.Ack(2, first);
        var next = Assert.Single(Driver.Effects.OfType<Send>());
        Assert.Equal((Peers.Name(2), Peers.At(2, 3), 6L), (next.To, ((AppendRequest)next.Request).Previous, next.Through));
    }

    [Fact]
    public void A_failed_batch_is_retried_with_the_next_heartbeat_instead_of_immediately()
    {
        Driver.Propose();
        Assert.Empty(Driver.Step(new RequestFailed(Peers.Name(2), Driver.LastBatch(2).Sequence)));
        Assert.InRange(Driver.TickUntil(e => e is Send { IsBatch: true }), 10, 100);
        Assert.Equal(Peers.Name(2), Driver.Effects.OfType<Send>().Single(s => s.IsBatch).To);
    }

    [Fact]
    public void A_leader_uses_a_followers_mismatch_hint_to_skip_back_over_conflicting_entries()
    {
        Driver = new(terms: [1, 1, 1, 1, 4, 4]);
        Driver.Elect();
        var batch = Driver.LastBatch(2);
        Assert.Equal(Peers.At(4, 6), ((AppendRequest)batch.Request).Previous);

        // The follower's last entries are of a term that this leader never had: it skips them all at once.
        Driver.Respond(batch, Peers.Mismatch(2, batch, Driver.Now, hint: Peers.At(3, 6)));
        Assert.Equal(Peers.At(1, 4), ((AppendRequest)Driver.LastBatch(2).Request).Previous);
    }

    [Fact]
    public void A_leader_keeps_committing_and_sends_only_a_few_messages_to_a_follower_that_does_not_respond()
    {
        var toSilent = 0;
        for (var i = 0; i < 100; i++)
        {
            Driver.Propose();
            Driver.Step(new Read(i));
            toSilent += ToSilent();
            Driver.Save();
            Driver.Ack(2, Driver.LastBatch(2));
            Assert.Equal(Driver.View.Last.Index, Driver.View.Commit);
            Driver.Apply(Driver.View.Commit);
            Driver.Ack(2, Driver.LastHeartbeat(2));
            for (var passed = 0; passed < 100; passed += 10)
            {
                Driver.TickFor(10);
                toSilent += ToSilent();
                if (Driver.Effects.OfType<Send>().Any(s => s is { IsBatch: false } && s.To == Peers.Name(2)))
                {
                    Driver.Ack(2, Driver.LastHeartbeat(2));
                }
            }
        }

        Assert.InRange(toSilent, 1, 40);

        int ToSilent() => Driver.Effects.OfType<Send>().Count(s => s.To == Peers.Name(3));
    }

    [Fact]
    public void Heartbeats_carry_zero_as_the_previous_log_position_until_the_follower_acknowledges_an_entry_in_this_term()
    {
        Driver = new(terms: [1, 1]);
        Driver.Elect();
        Driver.TickFor(10);
        Assert.Equal(Position.Zero, ((AppendRequest)Driver.LastHeartbeat(2).Request).Previous);
        Driver.Ack(2, Driver.LastBatch(2));
        Driver.TickFor(100);
        Assert.Equal(Peers.At(2, 3), ((AppendRequest)Driver.LastHeartbeat(2).Request).Previous);
    }

    [Fact]
    public void A_leader_sends_heartbeats_every_100_ms()
    {
        Driver.TickAndAckFor(500);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(2, Driver.TickAndAckFor(100).OfType<Send>().Count());
        }
    }

    [Fact]
    public void An_idle_follower_learns_of_a_commit_before_the_next_heartbeat()
    {
        Driver.TickAndAckFor(200);
        Driver.Propose();
        Driver.Commit();
        Assert.Equal(3, Driver.View.Commit);
        var sends = Driver.TickFor(10).OfType<Send>().ToList();
        Assert.Equal([3L, 3L], sends.Select(s => ((AppendRequest)s.Request).Commit));
        Driver.AckHeartbeats();
        Assert.Empty(Driver.TickFor(10));
    }

    [Fact]
    public void A_follower_that_lost_acknowledged_entries_no_longer_counts_toward_commits()
    {
        Driver.TickFor(100);
        var heartbeat = Driver.LastHeartbeat(2);
        Assert.Equal(Peers.At(2, 2), ((AppendRequest)heartbeat.Request).Previous);
        Driver.Respond(heartbeat, Peers.Mismatch(2, heartbeat, Driver.Now, Peers.At(1, 1)));
        Assert.False(Driver.View.Followers[0].Counts);

        Driver.Propose();
        Driver.Save();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(2, Driver.View.Commit);
        Driver.Ack(3, Driver.LastBatch(3));
        Assert.Equal(3, Driver.View.Commit);
    }

    [Fact]
    public void A_followers_match_index_is_reset_when_it_responds_with_a_new_disk_id()
    {
        // n2 is wiped after it acknowledged 3, and its new disk answers: only n1 and n3 are left to commit 4.
        Driver.Propose();
        Driver.Commit();
        Driver.TickFor(100);
        var heartbeat = Driver.LastHeartbeat(2);
        Driver.Respond(heartbeat, Peers.Mismatch(2, heartbeat, Driver.Now, Position.Zero, disk: 22));
        Assert.Equal((0L, false), (Driver.View.Followers[0].Match, Driver.View.Followers[0].Counts));
    }

    [Fact]
    public void A_deposed_leader_ignores_a_late_acknowledgement()
    {
        Driver.Propose();
        var batch = Driver.LastBatch(2);
        Driver.Respond(Driver.LastBatch(3), Peers.OlderTerm(3, term: 5));
        Driver.Ack(2, batch);
        Assert.Equal((Role.Follower, 2L), (Driver.View.Role, Driver.View.Commit));
    }
}
