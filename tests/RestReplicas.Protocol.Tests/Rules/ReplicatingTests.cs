namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Replicating, from the leader's side: send, count, commit, and bound what a slow follower costs.</summary>
public sealed class ReplicatingTests : BenchTest
{
    public ReplicatingTests() => Bench.Serve();

    [Fact]
    public void A_leader_counts_itself_toward_a_commit_only_after_saving_the_entry()
    {
        Bench.Propose();
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(2, Bench.View.Commit);
        Bench.Save();
        Assert.Equal(3, Bench.View.Commit);
        Assert.Contains(new Apply(3), Bench.Effects);
    }

    [Fact]
    public void A_proposal_for_a_specific_log_position_is_refused_if_that_position_is_taken()
    {
        var last = Bench.View.Last;
        var proposal = new Propose([new byte[1]], OnlyAt: last with { Index = last.Index + 1 });
        Assert.Contains(Bench.Step(proposal), effect => effect is Proposed);
        Assert.Contains(Bench.Step(proposal), effect => effect is NotProposed);
        Assert.Equal(proposal.OnlyAt, Bench.View.Last);
    }

    [Fact]
    public void An_entry_saved_by_both_followers_commits_but_the_leader_applies_it_only_after_its_own_save()
    {
        Bench.Propose();
        Bench.AllMatch();
        Assert.Equal(3, Bench.View.Commit);
        Assert.DoesNotContain(Bench.Effects, e => e is Apply);
        Assert.Contains(new Apply(3), Bench.Save());
    }

    [Fact]
    public void An_entry_of_an_older_term_is_not_committed_by_counting_replicas()
    {
        // Raft, figure 8: such an entry can still be removed by a leader that has neither.
        Bench = new(terms: [1, 2, 2]);
        Bench.Elect();
        Bench.Save();
        var batch = Bench.LastBatch(2);
        Bench.Answer(batch, Peers.Mismatch(2, batch, Bench.Now, Peers.At(1, 1)));
        var again = Bench.LastBatch(2);
        Assert.Equal(Peers.At(1, 1), ((AppendRequest)again.Request).Previous);
        Bench.Answer(again, Peers.Matched(2, again, Bench.Now) with { Acknowledged = Peers.At(2, 3) });
        Assert.Equal(0, Bench.View.Commit);
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(4, Bench.View.Commit);
    }

    [Fact]
    public void Acknowledgements_from_disk_ids_that_are_not_in_the_configuration_do_not_commit_an_entry()
    {
        Bench.Propose();
        Bench.Save();
        foreach (var follower in (int[])[2, 3])
        {
            var batch = Bench.LastBatch(follower);
            Bench.Answer(batch, Peers.Matched(follower, batch, Bench.Now, disk: follower * 11));
        }

        Assert.Equal(2, Bench.View.Commit);
        Assert.All(Bench.View.Followers, f => Assert.False(f.Counts));
    }

    [Fact]
    public void Entries_proposed_while_a_batch_is_in_flight_are_sent_together_in_the_next_batch()
    {
        Bench.Propose();
        var first = Bench.LastBatch(2);
        Bench.Propose();
        Bench.Propose(count: 2);
        Assert.DoesNotContain(Bench.Effects, e => e is Send);

        Bench.Match(2, first);
        var next = Assert.Single(Bench.Effects.OfType<Send>());
        Assert.Equal((Peers.Name(2), Peers.At(2, 3), 6L), (next.To, ((AppendRequest)next.Request).Previous, next.Through));
    }

    [Fact]
    public void A_failed_batch_is_retried_with_the_next_heartbeat_instead_of_immediately()
    {
        Bench.Propose();
        Assert.Empty(Bench.Step(new RequestFailed(Peers.Name(2), Bench.LastBatch(2).Sequence)));
        Assert.InRange(Bench.PassUntil(e => e is Send { IsBatch: true }), 10, 100);
        Assert.Equal(Peers.Name(2), Bench.Effects.OfType<Send>().Single(s => s.IsBatch).To);
    }

    [Fact]
    public void A_leader_uses_a_followers_mismatch_hint_to_skip_back_over_conflicting_entries()
    {
        Bench = new(terms: [1, 1, 1, 1, 4, 4]);
        Bench.Elect();
        var batch = Bench.LastBatch(2);
        Assert.Equal(Peers.At(4, 6), ((AppendRequest)batch.Request).Previous);

        // The follower's last entries are of a term that this leader never had: it skips them all at once.
        Bench.Answer(batch, Peers.Mismatch(2, batch, Bench.Now, hint: Peers.At(3, 6)));
        Assert.Equal(Peers.At(1, 4), ((AppendRequest)Bench.LastBatch(2).Request).Previous);
    }

    [Fact]
    public void A_silent_follower_delays_no_commit_and_costs_a_bounded_number_of_messages()
    {
        var toSilent = 0;
        for (var i = 0; i < 100; i++)
        {
            Bench.Propose();
            Bench.Step(new Read(i));
            toSilent += ToSilent();
            Bench.Save();
            Bench.Match(2, Bench.LastBatch(2));
            Assert.Equal(Bench.View.Last.Index, Bench.View.Commit);
            Bench.Match(2, Bench.LastHeartbeat(2));
            for (var passed = 0; passed < 100; passed += 10)
            {
                Bench.Pass(10);
                toSilent += ToSilent();
                if (Bench.Effects.OfType<Send>().Any(s => s is { IsBatch: false } && s.To == Peers.Name(2)))
                {
                    Bench.Match(2, Bench.LastHeartbeat(2));
                }
            }
        }

        Assert.InRange(toSilent, 1, 40);

        int ToSilent() => Bench.Effects.OfType<Send>().Count(s => s.To == Peers.Name(3));
    }

    [Fact]
    public void A_heartbeats_previous_position_is_zero_until_the_follower_acknowledges_an_entry_in_this_term()
    {
        Bench = new(terms: [1, 1]);
        Bench.Elect();
        Bench.Pass(10);
        Assert.Equal(Position.Zero, ((AppendRequest)Bench.LastHeartbeat(2).Request).Previous);
        Bench.Match(2, Bench.LastBatch(2));
        Bench.Pass(100);
        Assert.Equal(Peers.At(2, 3), ((AppendRequest)Bench.LastHeartbeat(2).Request).Previous);
    }

    [Fact]
    public void A_leader_sends_heartbeats_every_100_ms()
    {
        Bench.PassAsLeader(500);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(2, Bench.PassAsLeader(100).OfType<Send>().Count());
        }
    }

    [Fact]
    public void An_idle_follower_learns_of_a_commit_before_the_next_heartbeat()
    {
        Bench.PassAsLeader(200);
        Bench.Propose();
        Bench.Commit();
        Assert.Equal(3, Bench.View.Commit);
        var sends = Bench.Pass(10).OfType<Send>().ToList();
        Assert.Equal([3L, 3L], sends.Select(s => ((AppendRequest)s.Request).Commit));
        Bench.AllHear();
        Assert.Empty(Bench.Pass(10));
    }

    [Fact]
    public void A_follower_that_lost_acknowledged_entries_no_longer_counts_toward_commits()
    {
        Bench.Pass(100);
        var heartbeat = Bench.LastHeartbeat(2);
        Assert.Equal(Peers.At(2, 2), ((AppendRequest)heartbeat.Request).Previous);
        Bench.Answer(heartbeat, Peers.Mismatch(2, heartbeat, Bench.Now, Peers.At(1, 1)));
        Assert.False(Bench.View.Followers[0].Counts);

        Bench.Propose();
        Bench.Save();
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(2, Bench.View.Commit);
        Bench.Match(3, Bench.LastBatch(3));
        Assert.Equal(3, Bench.View.Commit);
    }

    [Fact]
    public void A_followers_match_index_is_reset_when_it_responds_with_a_new_disk_id()
    {
        // n2 is wiped after it acknowledged 3, and its new disk answers: only n1 and n3 are left to commit 4.
        Bench.Propose();
        Bench.Commit();
        Bench.Pass(100);
        var heartbeat = Bench.LastHeartbeat(2);
        Bench.Answer(heartbeat, Peers.Mismatch(2, heartbeat, Bench.Now, Position.Zero, disk: 22));
        Assert.Equal((0L, false), (Bench.View.Followers[0].Match, Bench.View.Followers[0].Counts));
    }

    [Fact]
    public void A_deposed_leader_ignores_a_late_acknowledgement()
    {
        Bench.Propose();
        var batch = Bench.LastBatch(2);
        Bench.Answer(Bench.LastBatch(3), Peers.OlderTerm(3, term: 5));
        Bench.Match(2, batch);
        Assert.Equal((Role.Follower, 2L), (Bench.View.Role, Bench.View.Commit));
    }
}
