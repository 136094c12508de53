namespace RestReplicas.Cluster.Tests.Campaigns;

/// <summary>A short campaign; the long one is a command (see <see cref="CampaignCommand"/>).</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class CampaignTests : ClusterTest
{
    private const int Seed = 5;
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(14);

    [Fact, Tier(Tier.Release)]
    public async Task Concurrent_random_faults_violate_no_consistency_guarantee()
    {
        var testbed = await Testbed.Create(members: 3);
        var cluster = PrepareCluster(Campaign.Shape(testbed));
        var campaign = new Campaign(cluster, Seed, line => TestContext.Current.TestOutputHelper?.WriteLine(line))
        {
            Kinds = Faults.Possible(testbed, clocks: false),
            Least = 2,
        };
        await campaign.Run(Length, Length / 2, TestContext.Current.CancellationToken);
        Assert.True(campaign.Table.Violations.Count == 0, string.Join('\n', campaign.Table.Lines()));
        Assert.True(campaign.Table is { Faults: >= 4, Answered: >= 200 }, string.Join('\n', campaign.Table.Lines()));
    }

    [Fact]
    public void The_same_random_seed_generates_the_same_schedule_of_injected_faults()
    {
        string[] nodes = ["n1", "n2", "n3"];
        var kinds = Enum.GetValues<FaultKind>();
        var plans = Enumerable.Range(0, 50).Select(seed => FaultPlan.Draw(seed, TimeSpan.FromSeconds(20), nodes, kinds)).ToList();
        Assert.Equal(plans[7], FaultPlan.Draw(7, TimeSpan.FromSeconds(20), nodes, kinds));
        Assert.NotEqual(plans[7], plans[8]);
        Assert.Equal(kinds.Length, plans.SelectMany(p => p).DistinctBy(f => f.Kind).Count());
    }
}
