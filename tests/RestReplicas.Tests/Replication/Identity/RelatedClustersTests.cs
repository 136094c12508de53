using RestReplicas.Replication.Identity;
using static RestReplicas.Tests.Harness.RestoredWorld;

namespace RestReplicas.Tests.Replication.Identity;

/// <summary>
/// Never two clusters that go on taking writes once they see each other (PROTOCOL.md, Restored clusters). Each test is the shortest
/// schedule that breaks a simpler rule.
/// </summary>
public sealed class RelatedClustersTests
{
    [Fact, Tier(Tier.Full)]
    public async Task Nodes_of_a_replaced_cluster_elect_no_leader_while_the_restored_cluster_is_down_or_unreachable()
    {
        await using var world = await Make(inPlace: true);
        await world.Start(Restored);
        await world.Until(() => world.RestoredLeads);
        await world.Start("n2", "n3");
        await world.WaitForStableLeader(restored: true);
        await world.WaitUntilYields("n2", "Cluster:Yield");
        await world.WaitUntilYields("n3", "Cluster:Yield"); // each of them must have written it down

        world.Partition();
        await StaysWithout(world);
        world.HealPartition();
        await world.Stop(Restored);
        await StaysWithout(world);
        await world.Stop("n2"); // What they have written down holds after a restart. Both restart: one that remembers would refuse the other its vote.
        await world.Stop("n3");
        await world.Start("n2", "n3");
        await world.Until(() => world["n2"].Status.Yields is not null && world["n3"].Status.Yields is not null);
        await StaysWithout(world);
        await world.Start(Restored);
        await world.WaitForStableLeader(restored: true);

        // As its warning said: it joins the restored cluster, and knows and tells from then on what that one descends from.
        await world.Stop("n2");
        world.DeleteDataDirectory("n2");
        await world.Start("n2");
        await world.Until(() => world["n2"].Body("old") is not null && world["n2"].Reporter.Describe().RestoredFrom.Count == 1
            && world["n2"].Peers.RestoredFrom is not null && world["n2"].Status.WarningsExceptSlowness().Count == 0);
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_restored_cluster_leads_when_it_starts_together_with_the_original_nodes()
    {
        await using var world = await Make(inPlace: true);
        world.Partition();
        await world.Start("n2");
        await world.Start(Restored);
        world.HealPartition();
        await world.Start("n3");
        await world.WaitForStableLeader(restored: true);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_node_restored_by_mistake_refuses_writes_and_the_healthy_original_cluster_keeps_leading()
    {
        await using var world = await Make(inPlace: true);
        await world.Start("n2", "n3");
        await world.Until(() => world.OriginalLeads);
        await world.Start(Restored);
        await world.WaitForStableLeader(restored: false);
        await world.WaitUntilYields(Restored, "Cluster:Name");
        Assert.DoesNotContain("n1'", world[Restored].Status.Yields, StringComparison.Ordinal); // nobody is told to empty the restored one
        var refused = (await world[Restored].Put("/v1/things/a?timeout=60000", "{}").WaitAsync(TimeSpan.FromSeconds(30), Cancelled)).IsProblem(503, "no-leader");
        refused.AssertDetailContains(world[Restored].Status.Yields!);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_node_restored_by_mistake_does_not_lead_even_if_the_original_cluster_responds_slowly()
    {
        await using var world = await Make(inPlace: true);
        await world.Start("n2", "n3");
        await world.Until(() => world.OriginalLeads);
        world.SlowDown();
        await world.Start(Restored);
        await world.Until(() => world.RestoredLeads || world[Restored].Status.Yields?.Contains("still runs", StringComparison.Ordinal) == true);
        Assert.False(world.RestoredLeads);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_node_that_cannot_record_on_disk_that_a_restored_cluster_superseded_its_own_still_yields_and_warns()
    {
        await using var world = await Make(inPlace: true);
        var obstacle = Directory.CreateDirectory(world.PathOf("n2", "lineage.new"));
        await world.Start(Restored);
        await world.Until(() => world.RestoredLeads);
        await world.Start("n2");
        await world.WaitUntilYields("n2", "Cluster:Yield");
        await world.Until(Warns);

        obstacle.Delete();
        await world.Until(() => File.Exists(world.PathOf("n2", "lineage")) && !Warns());

        bool Warns() => world["n2"].Status.Warnings.Any(warning => warning.Contains("cannot record", StringComparison.Ordinal));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_copy_restored_at_another_address_stops_leading_when_the_original_cluster_returns()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var world = await Make(inPlace: false);
        await world.Start([("Lease:Redis:0", redis.Address)], Restored);
        await world.Until(() => world.RestoredLeads && world[Restored].Status.View.Lease.State == LeaseState.Held);
        Assert.Empty(await redis.Execute("GET restreplicas:lease")); // that one is the original's
        await world.Start("n1", "n2");
        await world.WaitForStableLeader(restored: false);
        await world.WaitUntilYields(Restored, "Cluster:Name");
    }

    [Fact, Tier(Tier.Full)]
    public async Task When_the_original_cluster_and_its_restored_copy_reconnect_only_the_original_keeps_leading()
    {
        await using var world = await Make(inPlace: false);
        await world.Start("n1", "n2");
        await world.Until(() => world.OriginalLeads);
        world.Partition();
        await world.Start(Restored);
        await world.Until(() => world.RestoredLeads && world.OriginalLeads);
        world.HealPartition();
        await world.WaitForStableLeader(restored: false);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Setting_Yield_to_Never_lets_the_nodes_of_a_replaced_cluster_elect_a_leader_again()
    {
        await using var world = await Make(inPlace: true);
        await world.Start(Restored);
        await world.Until(() => world.RestoredLeads);
        await world.Start("n2", "n3");
        await world.WaitForStableLeader(restored: true);
        await world.Stop("n2");
        await world.Stop("n3");
        await world.Stop(Restored);
        await world.Start([("Cluster:Yield", "Never")], "n2", "n3");
        await world.Until(() => world.OriginalLeads);
    }

    [Theory]
    [InlineData(false, false, false, true, true)] // neither has led: the restored one takes the place
    [InlineData(true, false, false, true, false)]
    [InlineData(false, true, true, true, true)] // both have
    [InlineData(true, true, true, true, false)]
    [InlineData(false, true, false, true, false)] // a healthy original beside a restore by mistake
    [InlineData(true, false, true, true, true)]
    [InlineData(false, false, true, false, false)] // a copy elsewhere
    [InlineData(true, true, true, false, true)]
    [InlineData(true, false, false, false, true)]
    [InlineData(true, true, false, false, false)] // of an original that is down
    public void Whether_the_original_or_restored_cluster_yields_depends_on_which_has_had_a_leader_and_on_shared_node_addresses(
        bool isRestored, bool hasLed, bool otherHasLed, bool inPlace, bool yields) =>
        Assert.Equal(yields, RelatedClusters.Yields(isRestored, hasLed, otherHasLed, inPlace));

    /// <summary>For as long as two elections take.</summary>
    private static async Task StaysWithout(RestoredWorld world)
    {
        var until = DateTime.UtcNow + TimeSpan.FromSeconds(2.5);
        await world.Until(() =>
        {
            Assert.False(world.OriginalLeads, world.Describe());
            return DateTime.UtcNow > until;
        });
    }
}
