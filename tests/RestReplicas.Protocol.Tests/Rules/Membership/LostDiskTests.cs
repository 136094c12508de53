namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Damage, lost disks: out, then in, when the old disk has not been heard for long.</summary>
public sealed class LostDiskTests : ReplicaTestBase
{
    private static readonly ClusterConfiguration PendingReplacement =
        new ReplicaDriver(terms: [1]).Configuration.Without(Peers.Name(3), replacing: true);

    public LostDiskTests() => Driver.ElectAndServe();

    [Fact]
    public void A_voter_with_a_new_disk_is_removed_and_added_again_after_ReplaceAfter()
    {
        Driver.Disks[3] = 33;
        Assert.Empty(Changes(Driver.RunFor(30_000)));
        var changes = Changes(Driver.RunFor(1000));
        Assert.Equal(2, changes.Count);
        Assert.Equal(PendingReplacement.Voters, changes[0].Voters);
        Assert.Equal(PendingReplacement.Replacing, changes[0].Replacing);
        Assert.Equal([.. PendingReplacement.Voters, new(Peers.Name(3), Peers.Disk(33))], changes[1].Voters);
        Assert.Empty(changes[1].Replacing);
        Assert.True(Driver.Follower(3)!.Counts);
        Assert.Empty(Changes(Driver.RunFor(60_000)));
    }

    [Fact]
    public void A_voter_that_lost_acknowledged_entries_is_removed_immediately_and_added_again_with_a_new_disk()
    {
        Driver.RunFor(500);
        Driver.LoseEntries(disk: 3);
        Assert.Equal(PendingReplacement.Voters, Assert.Single(Changes(Driver.RunFor(1000))).Voters);
        Driver.Disks[3] = 33;
        Assert.Equal(new(Peers.Name(3), Peers.Disk(33)), Assert.Single(Changes(Driver.RunFor(1000))).Voters[^1]);
        Assert.True(Driver.Follower(3)!.Counts);
    }

    [Fact]
    public void A_voter_with_a_new_disk_is_added_back_to_the_configuration_only_after_its_removal_is_committed()
    {
        Driver.Disks[3] = 33;
        Driver.RunFor(29_000);
        Driver.FailingBatches.Add(2);
        Assert.Single(Changes(Driver.RunFor(5000)));
        Assert.Equal([Peers.Name(3)], Driver.View.Configuration!.Replacing);
        Driver.FailingBatches.Clear();
        Assert.Single(Changes(Driver.RunFor(500)));
        Assert.Empty(Driver.View.Configuration!.Replacing);
    }

    [Fact]
    public void A_voter_with_a_new_disk_is_removed_and_added_again_only_after_it_has_caught_up_with_the_log()
    {
        Driver = new(terms: [.. Enumerable.Repeat(1L, 3000)]);
        Driver.ElectAndServe();
        Driver.Disks[3] = 33;
        Driver.FailingBatches.Add(3);
        Assert.Empty(Changes(Driver.RunFor(60_000)));
        Driver.FailingBatches.Clear();
        Assert.Empty(Changes(Driver.RunFor(1000)));
        Driver.FollowersApply = true;
        Assert.Equal(2, Changes(Driver.RunFor(1000)).Count);
    }

    [Fact]
    public void The_delay_before_re_adding_a_voter_with_a_new_disk_restarts_when_the_voter_reports_its_old_disk_id_again()
    {
        Driver.Disks[3] = 33;
        Driver.RunFor(20_000);
        Driver.Disks.Remove(3);
        Driver.RunFor(200);
        Driver.Disks[3] = 33;
        Assert.Empty(Changes(Driver.RunFor(29_500)));
        Assert.Equal(2, Changes(Driver.RunFor(1500)).Count);
    }

    [Fact]
    public void An_unresponsive_voter_is_never_removed_automatically()
    {
        Driver.Unresponsive.Add(3);
        Assert.Empty(Changes(Driver.RunFor(90_000)));
        Assert.NotNull(Driver.Follower(3));
    }

    [Fact]
    public void A_voter_with_a_new_disk_causes_no_membership_change_if_it_stops_responding()
    {
        Driver.Disks[3] = 33;
        Driver.RunFor(20_000);
        Driver.Unresponsive.Add(3);
        Assert.Empty(Changes(Driver.RunFor(60_000)));
    }

    [Fact]
    public void A_voter_with_a_new_disk_causes_no_membership_change_when_automatic_replacement_is_disabled()
    {
        Driver = new(terms: [1], with: o => o with { ReplaceAfter = null });
        Driver.ElectAndServe();
        Driver.Disks[3] = 33;
        Assert.Empty(Changes(Driver.RunFor(90_000)));
    }

    [Fact]
    public void A_new_leader_immediately_adds_back_a_voter_that_the_previous_leader_removed_for_having_a_new_disk()
    {
        Driver = new(terms: [1], configured: _ => PendingReplacement);
        Driver.ElectAndServe();
        Assert.Empty(Changes(Driver.RunFor(1000)));
        Driver.Join(3, disk: 33);
        Assert.Equal(new Voter(Peers.Name(3), Peers.Disk(33)), Driver.View.Configuration!.Voters[^1]);
        Assert.Empty(Driver.View.Configuration.Replacing);
    }

    [Fact]
    public void Explicitly_removing_a_voter_that_lost_its_disk_prevents_it_from_being_added_back_automatically()
    {
        Driver = new(terms: [1], configured: _ => PendingReplacement);
        Driver.ElectAndServe();
        Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(3), Votes: false)).OfType<ConfigurationChanged>());
        Assert.Empty(Driver.View.Configuration!.Replacing);
        Driver.RunFor(100);
        Driver.Join(3, disk: 33);
        Assert.False(Driver.Follower(3)!.Counts);
    }

    [Fact]
    public void A_voter_with_a_new_disk_causes_no_membership_change_during_a_leadership_transfer()
    {
        Driver.Disks[3] = 33;
        Driver.RunFor(29_900);
        Driver.FailingBatches.Add(2);
        Driver.Propose();
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        Assert.Empty(Changes(Driver.RunFor(900)));
    }

    [Fact]
    public void A_configuration_keeps_its_list_of_voters_waiting_to_be_added_back_when_encoded_and_decoded()
    {
        Assert.Equal([Peers.Name(3)], ClusterConfiguration.Decode(PendingReplacement.Encode().Span).Replacing);
    }

    private static List<ClusterConfiguration> Changes(IEnumerable<Effect> effects) =>
    [
        .. effects.OfType<Save>().SelectMany(s => s.Entries).Where(e => e.Kind == EntryKind.Configuration)
            .Select(e => ClusterConfiguration.Decode(e.Payload.Span)),
    ];
}
