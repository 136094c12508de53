using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>A cluster with a write from before another one began did not begin empty in its place. In doubt, it is warned.</summary>
public sealed class OlderClusterCaseTests
{
    private const string BeganEmpty = "This cluster began empty";
    private const string TwoClusters = "location also has files";

    private readonly SimSite _site = new(seed: 1) { Options = new() { To = "location", Keep = 3 } };

    [Fact]
    public async Task A_cluster_beside_a_later_trial_gets_the_warning_of_two_clusters_until_it_has_replaced_the_trial()
    {
        var shop = await RunWithoutBackups();
        var trial = await RunTrial();

        await TurnOnBackups(shop);

        AssertWarning(shop, $"{TwoClusters} of the cluster {trial.Id}");
        Assert.Equal(1, (await _site.Recover()).ExitCode);
        await _site.PassDays(Succession.InactiveBackups + 1);
        Assert.All(shop.Nodes, node => Assert.Empty(node.Warnings));
        var restore = await _site.Recover();
        Assert.Equal((0, shop), (restore.ExitCode, restore.Cluster));
        Assert.StartsWith($"There is also the cluster {trial.Id}", Assert.Single(restore.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_backup_shows_when_a_trial_began_if_its_first_log_files_are_removed()
    {
        var shop = await RunWithoutBackups();
        var trial = _site.Create();
        for (var file = 0; file < 3; file++)
        {
            trial.Write();
            await trial.Nodes[0].Archiver.Poll(isLast: false, CancellationToken.None);
        }

        await _site.Settle();
        trial.Kill();
        Assert.DoesNotContain(_site.Location.Logs, file => file.Name is LogFile { First: 1 });

        await TurnOnBackups(shop);

        AssertWarning(shop, TwoClusters);
    }

    [Fact]
    public async Task A_node_that_is_catching_up_records_nothing()
    {
        var shop = await RunWithoutBackups();
        await RunTrial();
        shop.Start();
        shop.Nodes[1].HasEmptyDisk = true;
        shop.Nodes[1].Staleness = null;

        await shop.Nodes[1].Schedule.Poll(CancellationToken.None);
        await _site.Settle();

        AssertWarning(shop, TwoClusters);
    }

    [Fact]
    public async Task A_cluster_that_was_still_empty_when_the_other_one_began_is_warned()
    {
        var empty = _site.Create();
        empty.Kill();
        await RunTrial();

        await TurnOnBackups(empty);

        AssertWarning(empty, BeganEmpty);
    }

    [Fact]
    public async Task A_cluster_is_warned_if_the_first_files_of_the_other_one_are_removed()
    {
        var original = _site.Create();
        original.Write();
        await _site.PassDays(1);
        var later = await RunWithoutBackups();
        for (var day = 0; day < 6; day++)
        {
            original.Write();
            await _site.PassDays(1);
        }

        await TurnOnBackups(later);

        AssertWarning(later, BeganEmpty);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restored_cluster_began_with_its_parent(bool isParentOlder)
    {
        var parent = isParentOlder ? await RunTrial() : null;
        var shop = await RunWithoutBackups();
        parent ??= await RunTrial();
        var restored = _site.Start(await _site.Recover(line: parent));
        await _site.Settle();

        await TurnOnBackups(shop);

        AssertWarning(shop, isParentOlder ? $"{BeganEmpty}.*--line {restored.Id}" : TwoClusters);
    }

    [Theory]
    [InlineData(0, -48, 0)]
    [InlineData(48, 0, 0)]
    [InlineData(48, 0, 3)]
    public async Task A_wrong_clock_does_not_hide_a_loss(int hoursAheadOfLost, int hoursAheadOfNew, int daysWithoutBackups)
    {
        await RunTrial(TimeSpan.FromHours(hoursAheadOfLost));
        var empty = await RunWithoutBackups(TimeSpan.FromHours(hoursAheadOfNew));
        await _site.PassDays(daysWithoutBackups);

        await TurnOnBackups(empty);

        AssertWarning(empty, BeganEmpty);
    }

    [Fact]
    public async Task A_failed_search_for_old_writes_leaves_a_doubt()
    {
        var shop = await RunWithoutBackups();
        await RunTrial();
        shop.Start();
        foreach (var node in shop.Nodes)
        {
            node.FailsToFindOldWrites = true;
        }

        await _site.Settle();

        AssertWarning(shop, BeganEmpty);
    }

    [Fact]
    public async Task An_existing_record_stays_until_the_loss_is_accepted()
    {
        var shop = await RunWithoutBackups();
        var trial = await RunTrial();
        await _site.Location.Open(shop).AddSmall(new BeganEmptyRecord(SimNode.Name, shop.Id, trial.Id), [], CancellationToken.None);
        await TurnOnBackups(shop);
        await _site.PassDays(4);
        AssertWarning(shop, BeganEmpty);

        shop.Nodes[0].AcceptsLoss = true;
        await _site.Settle();

        Assert.All(shop.Nodes, node => Assert.Empty(node.Warnings));
    }

    private static void AssertWarning(SimCluster cluster, string pattern) =>
        Assert.All(cluster.Nodes, node => Assert.Matches($"^{pattern}", node.Warnings.GetValueOrDefault(Topics.OtherClusters, "")));

    /// <summary>Returns a stopped cluster that has a document, and no file in the location.</summary>
    private async Task<SimCluster> RunWithoutBackups(TimeSpan ahead = default)
    {
        var cluster = _site.Create(nodes: 3, ahead: ahead);
        cluster.Write();
        cluster.Kill();
        await _site.Settle();
        return cluster;
    }

    private async Task<SimCluster> RunTrial(TimeSpan ahead = default)
    {
        var trial = _site.Create(ahead: ahead);
        trial.Write();
        await _site.Settle();
        trial.Kill();
        return trial;
    }

    private Task TurnOnBackups(SimCluster cluster)
    {
        cluster.Start();
        return _site.Settle();
    }
}
