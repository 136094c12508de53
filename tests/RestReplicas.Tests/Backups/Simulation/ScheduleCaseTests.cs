using RestReplicas.Backups.Planning;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>When backups are made, checked and removed, over simulated days.</summary>
public sealed class ScheduleCaseTests
{
    private readonly SimSite _site = new(seed: 1) { Options = new() { To = "location", Keep = 3 } };

    private SimLocation Location => _site.Location;

    private List<int> BackupDays => [.. Location.Backups.Select(file => file.Stored.Day).Order()];

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 30)]
    [InlineData(2, 60)]
    public async Task A_lagging_follower_lets_the_next_node_make_the_backup_and_the_leader_is_the_last_choice(int behind, int minutes)
    {
        var cluster = _site.Create(nodes: 3);
        cluster.Nodes.Skip(1).Take(behind).ToList().ForEach(node => node.Staleness = TimeSpan.FromMinutes(1));
        await _site.Settle(rounds: 1);
        var due = Location.Now;
        await _site.Settle(rounds: 35);

        Assert.InRange((Assert.Single(Location.Backups).Stored - due).TotalMinutes, minutes, minutes + 2.1);
    }

    [Fact]
    public async Task No_node_begins_a_backup_while_another_one_runs_for_hours_but_one_does_if_that_fails()
    {
        var first = _site.Create(nodes: 3).Nodes[1];
        first.Yields = true; // its schedule waits for its backup
        first.IsMakingLongBackup = true;
        await _site.Settle(rounds: 100);
        Assert.Empty(Location.Backups);

        first.IsMakingLongBackup = false;
        await _site.Settle(rounds: 35);
        Assert.Single(Location.Backups);
    }

    [Fact]
    public async Task Retention_keeps_the_newest_daily_backups_and_the_log_since_the_oldest_of_them()
    {
        var cluster = _site.Create();
        await WriteForDays(cluster, 5);
        cluster.Kill();
        await _site.PassDays(1);
        cluster.Start();
        await WriteForDays(cluster, 1);

        Assert.Equal([10, 11, 12], BackupDays);
        var oldest = Location.Backups.Min(file => file.Content!.Entries.Count);
        Assert.True(Location.Logs.Select(file => (LogFile)file.Name).MinBy(file => file.First)!.Covers(oldest));
        Assert.Equal(3 + 1, Location.Files.Values.Count(file => file.Name is CatalogRecord)); // one for each backup, and one for the log
    }

    [Fact]
    public async Task Retention_keeps_the_metadata_about_the_logs_encryption_key_even_when_it_removes_all_log_files()
    {
        var node = _site.Create().Nodes[0];
        await node.Archiver.Poll(isLast: false, Cancelled);
        _site.Clusters[0].Write();
        await node.Schedule.Poll(Cancelled);

        Assert.Empty(Location.Logs);
        Assert.Contains(Location.Files.Values, file => file.Name is LogRecord);
    }

    [Fact]
    public async Task A_write_made_while_the_log_is_being_archived_is_both_reported_as_restorable_and_restored()
    {
        var cluster = _site.Create();
        await _site.Settle();
        var node = cluster.Nodes[0];
        node.BeforeNextClockReading = () => cluster.Write();

        await node.Archiver.Poll(isLast: false, Cancelled);

        Assert.Equal(cluster.Count, node.Promised);
        Assert.Equal(cluster.Count, (await _site.Recover()).History.Count);
    }

    [Fact]
    public async Task Retention_keeps_a_new_backup_even_if_a_wrong_clock_dates_it_as_the_oldest()
    {
        var cluster = _site.Create();
        await _site.PassDays(4);
        cluster.Ahead = TimeSpan.FromDays(-100);
        await _site.Settle(rounds: 10);

        Assert.Equal(4 + 1, cluster.BackupTimes.Count);
        Assert.Contains(Location.Backups, file => file.Stored == cluster.BackupTimes[^1]);
    }

    [Fact]
    public async Task Daily_backups_continue_after_clocks_are_set_back_to_days_that_have_a_backup()
    {
        var cluster = _site.Create();
        cluster.Options = cluster.Options with { Keep = 14 };
        cluster.Start();
        await WriteForDays(cluster, 8);
        cluster.Ahead = TimeSpan.FromDays(-6);
        await WriteForDays(cluster, 3);

        Assert.True(cluster.BackupTimes[^1] > Location.Now.AddDays(-2));
    }

    [Fact]
    public async Task Lowering_the_number_of_backups_to_keep_lets_backups_resume_in_a_full_backup_location()
    {
        var cluster = _site.Create();
        await WriteForDays(cluster, 4);
        Location.Capacity = 3;
        await WriteForDays(cluster, 1);
        Assert.Contains("lower Backups:Keep", cluster.Nodes[0].Warnings[Topics.Backup], StringComparison.Ordinal);

        cluster.Options = cluster.Options with { Keep = 1 };
        cluster.Start();
        await _site.Settle(rounds: 3);

        Assert.Equal([Location.Now.Day], BackupDays);
        Assert.Equal(cluster.Count, cluster.Nodes[0].Promised);
        Assert.Empty(cluster.Nodes[0].Warnings);
    }

    [Fact]
    public async Task A_backup_location_filled_by_a_replaced_cluster_causes_a_warning_with_a_cleanup_command()
    {
        var parent = _site.Create();
        await WriteForDays(parent, 4);
        await parent.Stop();
        Location.Capacity = 5;
        var child = _site.Start(await _site.Recover());
        await WriteForDays(child, 2);

        var named = child.Nodes[0].Warnings[Topics.Backup].Split("rm -rf ")[1].Split(' ');
        Assert.Equal(2, named.Count(Location.Files.Remove));
        await _site.Pass(TimeSpan.FromHours(1));
        Assert.Equal(Location.Now.Day, child.BackupTimes[^1].Day);
        Assert.Equal(4, (await _site.Recover(line: parent)).Documents);
    }

    [Fact]
    public async Task The_restore_check_runs_weekly_and_no_backup_is_removed_while_it_fails()
    {
        var cluster = _site.Create();
        var node = cluster.Nodes[0];
        await _site.Settle();
        var first = node.LastCheck;
        await WriteForDays(cluster, 5);
        Assert.Equal(first, node.LastCheck);

        node.HasRoomForCheck = false;
        await WriteForDays(cluster, 2);
        Assert.Contains("no space", node.Warnings[Topics.Restore], StringComparison.Ordinal);
        Assert.Equal(5, BackupDays.Count);

        node.HasRoomForCheck = true;
        await WriteForDays(cluster, 1);
        Assert.Equal(Location.Now.Day, node.LastCheck?.Day);
        Assert.Equal(3, BackupDays.Count);
        Assert.Empty(node.Warnings);
    }

    [Fact]
    public async Task A_damaged_backup_is_not_taken_for_the_newest_backup_and_causes_no_good_backup_to_be_removed()
    {
        var cluster = _site.Create();
        await WriteForDays(cluster, 3);
        var good = cluster.Nodes[0].Newest!.Name;
        cluster.Nodes[0].LastCheck = Location.Now.AddYears(1); // by a clock that was wrong
        Location.DamagesBackups = true;
        await WriteForDays(cluster, 4);
        cluster.Start();
        await _site.Settle();

        Assert.Equal(3, Location.Backups.Count(file => !file.IsDamaged));
        Assert.Equal(good, cluster.Nodes[0].Newest!.Name);
        Assert.Equal((0, 7), ((await _site.Recover()).ExitCode, (await _site.Recover()).Documents));
    }

    [Theory]
    [InlineData(false, "are in no log file")]
    [InlineData(true, "It is damaged")]
    public async Task The_restore_check_fails_if_log_files_are_missing_or_damaged(bool isDamaged, string reason)
    {
        var cluster = _site.Create();
        await WriteForDays(cluster, 2);
        cluster.Write(5);
        await _site.Settle();
        cluster.Nodes[0].LastCheck = null;
        foreach (var file in Location.Logs.ToList())
        {
            file.IsDamaged = true;
            if (!isDamaged)
            {
                Location.Files.Remove(file.Name);
            }
        }

        await _site.PassDays(1);
        Assert.Null(cluster.Nodes[0].LastCheck);
        Assert.Contains(reason, cluster.Nodes[0].Warnings[Topics.Restore], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "has written them again")]
    [InlineData(true, "A backup within an hour")]
    public async Task Lost_log_files_are_detected_within_an_hour_and_archived_again_or_covered_by_a_new_backup(
        bool isTrimmed, string warning)
    {
        var cluster = _site.Create();
        await _site.Settle();
        cluster.Write(50);
        await _site.Settle();
        cluster.Trimmed = isTrimmed ? 45 : 0;
        Location.Files.Remove(Location.Logs.Single(file => ((LogFile)file.Name).Covers(25)).Name);

        Location.Now += TimeSpan.FromMinutes(45);
        await _site.Settle();
        Assert.Contains(warning, Assert.Single(cluster.Nodes[0].Warnings).Value, StringComparison.Ordinal);
        Assert.Equal(isTrimmed ? 0 : cluster.Count, cluster.Nodes[0].Promised);

        await _site.Pass(TimeSpan.FromMinutes(10));
        Assert.Equal((0, 50), ((await _site.Recover()).ExitCode, (await _site.Recover()).Documents));
        Assert.Equal(cluster.Count, cluster.Nodes[0].Promised);
    }

    [Fact]
    public async Task Retention_keeps_only_the_newest_backup_of_an_inactive_cluster_and_warns_how_to_remove_it()
    {
        var parent = _site.Create();
        await WriteForDays(parent, 4);
        parent.Write();
        await parent.Stop();
        var child = _site.Start(await _site.Recover());
        await _site.Settle();
        await _site.PassDays(13);
        Assert.Equal(3, Location.Backups.Count(file => file.Writer == parent));
        Assert.Empty(child.Nodes[0].Warnings);

        await _site.PassDays(1);
        var newest = Assert.Single(Location.Backups, file => file.Writer == parent);
        Assert.Equal(5, (await _site.Recover(line: parent)).Documents);
        var command = $"rm -rf {newest.Name} log/restreplicas/{parent.Id}/ records/restreplicas/{parent.Id}/";
        Assert.EndsWith(command, Assert.Single(child.Nodes[0].Warnings).Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_reports_the_log_as_restorable_only_up_to_its_last_contact_with_the_leader()
    {
        var cluster = _site.Create(nodes: 3);
        await _site.Settle();
        var heard = Location.Now;
        cluster.Write();
        cluster.Nodes[1].Staleness = TimeSpan.FromSeconds(121.01);
        await _site.Settle(rounds: 1);

        Assert.Equal(heard, cluster.Nodes[1].RestorableUntil);
    }

    [Fact]
    public async Task A_leader_warns_if_the_archived_log_of_its_cluster_id_has_entries_it_never_had()
    {
        var cluster = _site.Create();
        await _site.Settle();
        Location.Put(cluster, new LogFile(SimNode.Name, cluster.Id, 2, new(new(1), 9), Location.Now, IsEncrypted: false), content: null);
        cluster.Start();
        await _site.Settle();

        Assert.Contains("recover --data", Assert.Single(cluster.Nodes[0].Warnings).Value, StringComparison.Ordinal);
        Assert.Null(cluster.Nodes[0].RestorableUntil);
    }

    /// <summary>
    /// Release a5aa2d1 lists the backups on each node and the log on each follower once a minute, and its leader writes a file every ten
    /// seconds if there were writes.
    /// </summary>
    [Theory, Tier(Tier.Full)]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task Nodes_send_at_most_20_percent_more_backup_location_requests_than_the_previous_release(int nodes, bool isBusy)
    {
        const int Minutes = 180;
        var cluster = _site.Create(nodes);
        await _site.Settle();
        var before = Location.Requests;
        for (var tick = 0; tick < Minutes * 6; tick++)
        {
            cluster.Write(isBusy ? 1 : 0);
            Location.Now += TimeSpan.FromSeconds(10);
            await cluster.Poll();
        }

        var earlier = Minutes * (nodes + (nodes - 1) + (isBusy ? 6 : 0));
        Assert.InRange(Location.Requests - before, earlier * 0.5, earlier * 1.2);
    }

    private async Task WriteForDays(SimCluster cluster, int days)
    {
        for (var day = 0; day < days; day++)
        {
            cluster.Write();
            await _site.Settle();
            await _site.PassDays(1);
        }
    }
}
