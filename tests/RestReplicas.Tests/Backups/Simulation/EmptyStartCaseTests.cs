using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>A cluster that began empty beside backups with data says so, until an operator accepts the loss.</summary>
public sealed class EmptyStartCaseTests
{
    private const string BeganEmpty = "This cluster began empty";

    private readonly SimSite _site = new(seed: 1) { Options = new() { To = "location", Keep = 3 } };

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task The_warning_stays_and_a_restore_names_the_lost_cluster(int daysBeforeLoss)
    {
        var lost = await LoseCluster(daysBeforeLoss);
        var files = _site.Location.Files.Keys.ToList();
        var empty = _site.Create(nodes: 3);

        for (var day = 0; day < 20; day++)
        {
            empty.Write();
            await _site.PassDays(1);
            Assert.All(empty.Nodes, node => Assert.Matches($"^{BeganEmpty}.*--line {lost.Id}.*touch accept-loss$", WarningOf(node)));
        }

        Assert.Empty(files.Except(_site.Location.Files.Keys));
        Assert.Equal(1, (await _site.Recover()).ExitCode);
        var restore = await _site.Recover(line: empty);
        Assert.Equal((0, empty), (restore.ExitCode, restore.Cluster));
        Assert.Matches($"began empty.*--line {lost.Id}$", Assert.Single(restore.Notes));
        Assert.Equal(lost.Count, (await _site.Recover(line: lost)).History.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task One_node_accepts_the_loss_for_all_and_nothing_is_deleted(int roundsBeforeAccepting)
    {
        var lost = await LoseCluster(days: 2);
        var files = _site.Location.Files.Keys.ToList();
        var empty = _site.Create(nodes: 3);
        await _site.Settle(roundsBeforeAccepting);

        empty.Nodes[1].AcceptsLoss = true;
        await _site.PassDays(1);

        Assert.False(empty.Nodes[1].AcceptsLoss);
        Assert.All(empty.Nodes, node => Assert.Empty(node.Warnings));
        Assert.Empty(files.Except(_site.Location.Files.Keys));
        Assert.Equal(lost.Count, (await _site.Recover(line: lost)).History.Count);
    }

    [Fact]
    public async Task An_acceptance_does_not_cover_the_next_loss()
    {
        await LoseCluster(days: 1);
        var second = _site.Create();
        second.Nodes[0].AcceptsLoss = true;
        second.Write();
        await _site.PassDays(3);
        second.Kill();

        var third = _site.Create();
        await _site.Settle();

        Assert.Matches($"^{BeganEmpty}.*--line {second.Id}", WarningOf(third.Nodes[0]));
    }

    [Fact]
    public async Task A_warning_that_had_ended_under_an_earlier_release_does_not_return()
    {
        await LoseCluster(days: 2);
        var empty = _site.Create();
        empty.Write();
        await _site.PassDays(4);
        empty.Kill();

        // An earlier release writes the same files, except for this record.
        var record = Assert.Single(_site.Location.Files, file => file.Value.Name is BeganEmptyRecord);
        _site.Location.Files.Remove(record.Key);
        empty.Start();
        await _site.PassDays(2);

        Assert.Empty(empty.Nodes[0].Warnings);
    }

    [Fact]
    public async Task A_restored_cluster_and_the_original_beside_a_new_one_did_not_begin_empty()
    {
        await LoseCluster(days: 2);
        var restored = _site.Start(await _site.Recover());
        await _site.PassDays(1);
        Assert.Empty(restored.Nodes[0].Warnings);

        var other = _site.Create();
        other.Write();
        await _site.PassDays(1);

        Assert.Contains("also has files", WarningOf(restored.Nodes[0]), StringComparison.Ordinal);
        Assert.StartsWith(BeganEmpty, WarningOf(other.Nodes[0]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_whose_only_backup_is_empty_did_not_begin_beside_a_later_one_or_its_own_copy()
    {
        var young = await LoseCluster(days: 0);
        await LoseCluster(days: 0);
        _site.Start(await _site.Recover(line: young));
        young.Start();

        await _site.Settle(rounds: 10);

        Assert.Contains("also has files", WarningOf(young.Nodes[0]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_loss_is_named_after_a_second_one_and_after_a_restore_of_the_empty_cluster()
    {
        var lost = await LoseCluster(days: 1);
        var second = await LoseCluster(days: 0);
        var third = _site.Create();
        await _site.Settle();
        Assert.Matches($"^{BeganEmpty}.*also lacks the data of {second.Id}.*--line {lost.Id}", WarningOf(third.Nodes[0]));
        third.Kill();

        var restored = _site.Start(await _site.Recover(line: second));
        await _site.Settle();
        Assert.Matches($"^{BeganEmpty}.*--line {lost.Id}", WarningOf(restored.Nodes[0]));

        restored.Nodes[0].AcceptsLoss = true;
        await _site.Settle();
        Assert.Empty(restored.Nodes[0].Warnings);
    }

    [Fact]
    public async Task A_cluster_that_still_writes_is_named_also_after_the_acceptance()
    {
        var original = _site.Create();
        original.Write();
        await _site.PassDays(1);
        var other = _site.Create();
        other.Nodes[0].AcceptsLoss = true;

        await _site.PassDays(1);

        Assert.All(_site.Clusters, cluster => Assert.Contains("also has files", WarningOf(cluster.Nodes[0]), StringComparison.Ordinal));
    }

    private static string WarningOf(SimNode node) => node.Warnings.GetValueOrDefault(Topics.OtherClusters, "");

    /// <param name="days">With 0, the only backup is empty, and the document is in the archived log.</param>
    private async Task<SimCluster> LoseCluster(int days)
    {
        var cluster = _site.Create();
        await _site.Settle();
        cluster.Write();
        await _site.Settle();
        await _site.PassDays(days);
        cluster.Kill();
        return cluster;
    }
}
