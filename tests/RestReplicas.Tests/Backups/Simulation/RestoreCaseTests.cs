using RestReplicas.Backups.Planning;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>Which cluster and which state a restore gives, with the exact answer for each case.</summary>
public sealed class RestoreCaseTests
{
    private readonly SimSite _site = new(seed: 1);

    private SimLocation Location => _site.Location;

    [Fact]
    public async Task A_restore_defaults_to_a_recreated_cluster_once_the_old_cluster_is_inactive_and_its_loss_is_accepted()
    {
        var old = await Written(_site.Create(), 20);
        old.Kill();
        var created = await Written(_site.Create(), 60);
        await Gives(created, 60, line: created);

        await _site.PassDays(1);
        await Refuses($"{old.Id}", $"{created.Id}", "--line ID");

        await _site.PassDays(1);
        await Refuses($"{created.Id} began empty", $"{old.Id}", "--line ID");
        Assert.Contains($"--line {old.Id}", Assert.Single(created.Nodes[0].Warnings).Value, StringComparison.Ordinal);

        created.Nodes[0].AcceptsLoss = true;
        await _site.PassDays(1);
        await Gives(created, 60);
    }

    [Fact]
    public async Task An_empty_cluster_bootstrapped_after_a_disaster_is_never_restored_by_default()
    {
        var lost = await Written(_site.Create(), 20);
        lost.Kill();
        var empty = _site.Create();
        await _site.PassDays(30);

        var warning = Assert.Single(empty.Nodes[0].Warnings).Value;
        Assert.Contains($"'recover --from location --line {lost.Id}'.", warning, StringComparison.Ordinal);
        await Refuses("no documents");
        await Gives(lost, 20, line: lost);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_restored_cluster_and_its_original_running_side_by_side_each_retain_their_full_number_of_backups()
    {
        var real = await Written(_site.Create(), 1);
        var copy = _site.Start(await _site.Recover());
        copy.Ahead = TimeSpan.FromHours(8);
        for (var day = 0; day < 30; day++)
        {
            real.Write();
            await _site.PassDays(1);
        }

        Assert.All([real, copy], cluster => Assert.Equal(14, Location.Backups.Count(file => file.Writer == cluster)));
        await Refuses($"{real.Id}", $"{copy.Id}");
        await Gives(real, 31, line: real);
    }

    [Fact]
    public async Task An_idle_original_cluster_is_restored_by_default_days_after_a_restore_drill_ended()
    {
        var real = await Written(_site.Create(), 1);
        var drill = await Written(_site.Start(await _site.Recover()), 1);
        drill.Kill();
        await Refuses($"{real.Id}", $"{drill.Id}");

        await _site.PassDays(3);
        await Gives(real, 1);
    }

    [Fact]
    public async Task A_restore_still_defaults_to_the_restored_cluster_if_a_node_of_the_replaced_cluster_restarts_but_refuses_to_lead()
    {
        var old = await Written(_site.Create(), 1);
        old.Kill();
        var restored = await Written(_site.Start(await _site.Recover()), 1);
        old.Start();
        old.Nodes[0].Yields = true;
        await _site.Settle();

        await Gives(restored, 2);
    }

    [Fact]
    public async Task A_point_in_time_is_restored_from_the_cluster_that_was_running_then()
    {
        var first = await Written(_site.Create(), 1);
        var early = Location.Now;
        await Written(first, 1);
        var later = Location.Now;
        await Written(first, 1);
        first.Kill();
        var attempt = await Written(_site.Start(await _site.Recover(early)), 10);
        var during = Location.Now;
        attempt.Kill();
        await _site.Settle();

        var second = await Written(_site.Start(await Gives(first, 2, later)), 100);
        await Gives(second, 102);
        await Gives(attempt, 11, during);
        await Gives(first, 1, early);
    }

    [Fact]
    public async Task A_restored_cluster_without_a_backup_is_restored_from_its_parents_backup_and_both_logs()
    {
        var parent = await Written(_site.Create(), 0);
        parent.Write(2);
        var at = Location.Now.AddMilliseconds(1);
        await Written(parent, 5);
        parent.Kill();
        var child = _site.Start(await _site.Recover(at));
        child.Nodes[0].Staleness = null; // it makes no backup
        await Written(child, 10);

        Assert.DoesNotContain(Location.Backups, file => file.Writer == child);
        Assert.Empty(child.Nodes[0].Warnings);
        await Gives(child, 12);
    }

    [Fact]
    public async Task A_log_with_future_timestamps_does_not_make_a_restore_prefer_the_older_cluster()
    {
        var old = _site.Create();
        old.Ahead = TimeSpan.FromDays(400);
        await Written(old, 5);
        old.Kill();
        var moved = await Written(_site.Create(), 30);
        await Refuses($"{old.Id}", $"{moved.Id}");

        moved.Nodes[0].AcceptsLoss = true;
        await _site.PassDays(2);
        await Gives(moved, 30);
    }

    [Fact]
    public async Task A_time_made_ambiguous_by_clock_skew_is_refused_with_a_restore_command_for_each_meaning()
    {
        var cluster = await Written(_site.Create(), 1);
        cluster.Ahead = TimeSpan.FromDays(1);
        await Written(cluster, 1);
        await _site.Pass(TimeSpan.FromHours(1));
        var at = Location.Now.AddMinutes(-30);
        await Written(cluster, 1);

        var refusal = await _site.Recover(at);
        var readings = Regex.Matches(refusal.Message!, @"--from location/(\S+) --line \S+ --at (\S+)");
        Assert.Equal(2, readings.Count);
        foreach (var (reading, documents) in readings.Zip([1, 2]))
        {
            var time = DateTimeOffset.Parse(reading.Groups[2].Value, CultureInfo.InvariantCulture).UtcDateTime;
            Assert.Equal(documents, (await _site.Recover(time, cluster, from: BackupName.Parse(reading.Groups[1].Value))).Documents);
        }
    }

    [Fact]
    public async Task A_restore_refuses_a_backup_whose_content_and_metadata_belong_to_different_clusters()
    {
        var old = await Written(_site.Create(), 0);
        old.Kill();
        var created = await Written(_site.Create(), 0);
        await Written(created, 3);
        var backup = Location.Backups.Single(file => file.Writer == created);
        Location.Files[backup.Name] = backup with { Content = Location.Backups.Single(file => file.Writer == old).Content };

        Assert.Contains("no backup of the cluster", (await _site.Recover(line: created)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_defaults_to_a_cluster_restored_by_an_earlier_release_even_if_only_the_original_cluster_has_a_backup()
    {
        var parent = await Written(_site.Create(isEarlierRelease: true), 0);
        await Written(parent, 2);
        var at = Location.Now;
        await Written(parent, 1);
        parent.Kill();
        await _site.Settle();
        var child = await Written(_site.Start(await _site.Recover(at), isEarlierRelease: true), 10);
        await Gives(child, 12);
        await Gives(parent, 2, at);

        Location.Files.Remove(Location.Backups.Single(file => file.Writer == child).Name);
        await Gives(child, 12);
    }

    [Fact]
    public async Task A_time_past_an_upgraded_clusters_retention_is_not_restored_from_its_parent_cluster()
    {
        _site.Options = _site.Options with { Keep = 3 };
        var parent = await Written(_site.Create(isEarlierRelease: true), 1);
        parent.Kill();
        var child = await Written(_site.Start(await _site.Recover(), isEarlierRelease: true), 1);
        var at = Location.Now;
        for (var day = 0; day < 4; day++)
        {
            await Written(child, 1);
            await _site.PassDays(1);
        }

        await Gives(child, 2, at);
        child.IsEarlierRelease = false;
        child.Start();
        await _site.Settle();

        Assert.Contains("no earlier time can be restored", (await _site.Recover(at)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retention_keeps_the_log_of_backups_that_an_upgraded_node_cannot_decrypt()
    {
        var cluster = await Written(_site.Create(key: _site.NewKey(), isEarlierRelease: true), 0);
        await Written(cluster, 2);
        var at = Location.Now;
        await Written(cluster, 1);
        cluster.IsEarlierRelease = false;
        cluster.Keys[0] = _site.NewKey();
        cluster.Start();
        await _site.PassDays(2);

        await Gives(cluster, 2, at);
    }

    [Fact]
    public async Task A_log_from_an_earlier_release_is_not_applied_to_the_previous_clusters_backup()
    {
        var old = await Written(_site.Create(isEarlierRelease: true), 20);
        old.Kill();
        var created = await Written(_site.Create(isEarlierRelease: true), 60);

        await Refuses($"{old.Id}", $"{created.Id}");
        Assert.Equal(1, (await _site.Recover(line: created)).ExitCode);

        await _site.PassDays(1);
        await Gives(created, 60);
    }

    [Fact]
    public async Task A_restore_from_backups_of_an_earlier_release_opens_at_most_two_backup_files()
    {
        var cluster = await Written(_site.Create(isEarlierRelease: true), 0);
        await _site.PassDays(5);
        var at = Location.Now;
        await _site.PassDays(5);
        await Written(cluster, 1);

        Assert.Single((await Gives(cluster, 1)).Seen.Listing.OpenedBackups);
        Assert.InRange((await Gives(cluster, 0, at)).Seen.Listing.OpenedBackups.Count, 1, 2);
    }

    [Fact]
    public async Task A_node_with_a_different_backup_key_warns_and_reports_as_restorable_only_what_its_key_restores()
    {
        var cluster = await Written(_site.Create(nodes: 3, _site.NewKey()), 1);
        cluster.Keys[1] = _site.NewKey();
        await _site.Settle();
        await Written(cluster, 1);
        Assert.Equal([cluster.Count, cluster.Count - 1], cluster.Nodes.Take(2).Select(node => node.Promised));
        await _site.Pass(TimeSpan.FromMinutes(15));
        Assert.Contains("the same Backups:KeyFile", Assert.Single(cluster.Nodes[1].Warnings).Value, StringComparison.Ordinal);

        Array.Fill(cluster.Keys, cluster.Keys[1]);
        await Written(cluster, 1);
        await _site.Settle();
        Assert.Equal(3, (await _site.Recover(keys: [cluster.Keys[0]])).Documents);
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Warnings));
    }

    private async Task<SimCluster> Written(SimCluster cluster, int documents)
    {
        cluster.Write(documents);
        await _site.Settle();
        return cluster;
    }

    private async Task<SimRestore> Gives(SimCluster cluster, int documents, DateTime? at = null, SimCluster? line = null)
    {
        var restore = await _site.Recover(at, line);
        Assert.True(restore.ExitCode == 0, restore.Message);
        Assert.Equal((cluster, documents), (restore.Cluster, restore.Documents));
        return restore;
    }

    private async Task Refuses(params string[] facts)
    {
        var restore = await _site.Recover();
        Assert.Equal(1, restore.ExitCode);
        Assert.All(facts, fact => Assert.Contains(fact, restore.Message, StringComparison.Ordinal));
    }
}
