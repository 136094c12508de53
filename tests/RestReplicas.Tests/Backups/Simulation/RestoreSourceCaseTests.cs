using RestReplicas.Backups;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>The plans for disks, single files, damage, two histories and wrong clocks, with the exact result for each case.</summary>
public sealed class RestoreSourceCaseTests
{
    private readonly SimSite _site = new(seed: 1);

    private SimLocation Location => _site.Location;

    private SimOperator Operator => _site.Operator;

    [Fact]
    public async Task Recovery_from_a_disk_that_has_all_archived_writes_is_reported_as_complete()
    {
        var cluster = await Written(_site.Create(), 5);
        cluster.Write(2);

        AssertResult(0, 7, await Operator.FromDisk(cluster.CopyDisk()));
    }

    [Fact]
    public async Task Recovery_from_a_disk_older_than_the_archive_is_reported_as_incomplete_with_a_command_to_restore_the_later_writes()
    {
        var cluster = await Written(_site.Create(), 5);
        var disk = cluster.CopyDisk();
        await Written(cluster, 1);

        AssertResult(3, 5, await Operator.FromDisk(disk), $"recover --from location --line {cluster.Id}\n");
    }

    [Fact]
    public async Task Recovery_from_a_disk_older_than_a_backup_of_an_earlier_release_is_reported_as_incomplete()
    {
        var cluster = await Written(_site.Create(isEarlierRelease: true), 5);
        var disk = cluster.CopyDisk();
        cluster.Write();
        await _site.PassDays(1);
        Location.Logs.ToList().ForEach(file => Location.Files.Remove(file.Name));

        AssertResult(3, 5, await Operator.FromDisk(disk), "has the later backup");
    }

    [Fact]
    public async Task Recovery_from_the_disk_of_a_replaced_cluster_is_refused_unless_its_cluster_id_is_given()
    {
        var old = await Written(_site.Create(), 5);
        old.Kill();
        var successor = await Written(_site.Start(await _site.Recover()), 40);

        AssertResult(1, 0, await Operator.FromDisk(old.CopyDisk()), $"--from location --line {successor.Id}\n", $"add --line {old.Id}");
        AssertResult(0, 5, await Operator.FromDisk(old.CopyDisk(), line: old));
        AssertResult(1, 0, await Operator.FromDisk(old.CopyDisk(), line: successor), $"belongs to the cluster {old.Id}");
        AssertResult(0, 45, await Operator.FromDisk(successor.CopyDisk()));
    }

    [Fact]
    public async Task Recovery_from_the_disk_of_a_replaced_cluster_is_refused_even_after_its_backups_were_removed()
    {
        var old = await Written(_site.Create(), 5);
        old.Kill();
        var successor = await Written(_site.Start(await _site.Recover()), 40);
        Location.Files.Values.Where(file => file.Writer == old).ToList().ForEach(file => Location.Files.Remove(file.Name));

        AssertResult(1, 0, await Operator.FromDisk(old.CopyDisk()), $"--line {successor.Id}\n");
    }

    [Fact]
    public async Task Recovery_from_the_disk_of_a_restored_cluster_that_has_no_backups_yet_is_reported_as_complete()
    {
        var old = await Written(_site.Create(), 5);
        old.Kill();
        var successor = _site.Start(await _site.Recover());
        successor.Write(3);

        AssertResult(0, 8, await Operator.FromDisk(successor.CopyDisk()));
    }

    [Fact]
    public async Task Recovery_refuses_the_disk_of_an_empty_cluster_started_after_a_disaster_and_accepts_the_original_disk()
    {
        var lost = await Written(_site.Create(), 20);
        lost.Kill();
        var empty = await Written(_site.Create(), 0);

        AssertResult(1, 0, await Operator.FromDisk(empty.CopyDisk()), $"{lost.Id}");
        AssertResult(0, 20, await Operator.FromDisk(lost.CopyDisk()));
    }

    [Fact]
    public async Task Recovery_from_a_disk_that_belongs_to_no_cluster_is_refused()
    {
        await Written(_site.Create(), 20);

        AssertResult(1, 0, await Operator.FromDisk(disk: null), "the machine whose disk is left", "recover --from location\n");
    }

    [Fact]
    public async Task Recovery_from_a_disk_or_backup_file_succeeds_with_a_warning_if_the_backup_location_is_unreachable()
    {
        var cluster = await Written(_site.Create(), 5);
        var file = Location.Backups.Single();
        Location.IsUnreachable = true;

        foreach (var restore in (SimRestore[])[await Operator.FromDisk(cluster.CopyDisk()), await Operator.FromFile(file)])
        {
            AssertResult(0, 5, restore);
            Assert.StartsWith("location cannot be listed", Assert.Single(restore.Notes), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Restoring_a_single_backup_file_succeeds_and_mentions_that_the_archive_has_later_writes()
    {
        var cluster = await Written(_site.Create(), 5);
        await Written(cluster, 3);

        var restore = await Operator.FromFile(Location.Backups.Single());

        AssertResult(0, 5, restore);
        Assert.StartsWith($"location has later writes of the cluster {cluster.Id}", Assert.Single(restore.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restoring_a_single_backup_file_does_not_suggest_a_later_cluster_that_is_empty()
    {
        var cluster = await Written(_site.Create(), 5);
        var backup = Location.Backups.Single();
        cluster.Kill();
        await _site.PassDays(1);
        _site.Create();
        await _site.Settle();

        var restore = await Operator.FromFile(backup);

        Assert.Equal(2, Location.Backups.Count());
        AssertResult(0, 5, restore);
        Assert.Empty(restore.Notes);
    }

    [Fact]
    public async Task A_forced_restore_prefers_an_intact_backup_and_uses_a_damaged_backup_only_as_a_last_resort()
    {
        var cluster = await Written(_site.Create(), 1);
        cluster.Write();
        await _site.PassDays(1);
        var backups = Location.Backups.OrderBy(file => file.Stored).ToList();
        backups[1].IsDamaged = true;
        Operator.Force = true;

        var intact = await _site.Recover();
        AssertResult(0, 2, intact);
        Assert.False(intact.HasWrongDocuments);
        Assert.DoesNotContain("--force", Assert.Single(intact.Notes), StringComparison.Ordinal);

        backups[0].IsDamaged = true;
        AssertResult(3, 2, await _site.Recover(), "The data is damaged", "does not match its hash");

        Operator.Force = false;
        AssertResult(1, 0, await _site.Recover(), "does not match its hash", "--force");
        AssertResult(1, 0, await Operator.FromFile(backups[0]), "does not match its hash", "recover --from location\n", "--force");
    }

    [Fact]
    public async Task Restoring_to_the_time_or_position_of_a_log_entry_gives_the_state_just_before_that_entry()
    {
        var cluster = await Written(_site.Create(), 0);
        await Written(cluster, 5);
        var fourth = EntryStamp.Of(cluster.History[4]);

        AssertResult(0, 3, await _site.Recover(fourth.At));
        AssertResult(0, 4, await _site.Recover(fourth.At.AddMilliseconds(1)));
        AssertResult(0, 3, await Operator.FromLocation(RestoreTarget.Before(fourth.Position)));
    }

    [Fact]
    public async Task Restoring_to_a_position_finds_the_right_cluster_and_reports_a_position_missing_from_the_log()
    {
        var parent = await Written(_site.Create(), 0);
        await Written(parent, 5);
        parent.Kill();
        var child = await Written(_site.Start(await _site.Recover()), 0);
        await Written(child, 5);

        AssertResult(0, 2, await Before(parent.History[3].Position));
        AssertResult(0, 9, await Before(child.History[^1].Position));
        AssertResult(1, 0, await Before(new(new(2), 4)), "the entry with that index is 1.4");
        AssertResult(3, 5, await Before(new(new(1), 99)), "The entry 1.99 is in no log file");

        Task<SimRestore> Before(Position position) => Operator.FromLocation(RestoreTarget.Before(position));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(3)]
    [InlineData(10)]
    [InlineData(30)]
    public async Task After_a_disk_rollback_nodes_warn_and_restores_are_incomplete_until_the_cluster_is_recovered(int writes)
    {
        var cluster = await RolledBack(nodes: 3, writes);
        await _site.PassDays(20);
        cluster.Start();
        await _site.Settle();

        Assert.All(cluster.Nodes, node => Assert.Contains("recover --data", node.Warnings[Topics.Fork], StringComparison.Ordinal));
        Assert.All(cluster.Nodes, node => Assert.Null(node.RestorableUntil));
        AssertResult(3, 1 + writes, await _site.Recover(), "two histories", "of the later history");

        await cluster.Stop();
        var recovered = await Operator.FromDisk(cluster.CopyDisk());
        AssertResult(0, 1 + writes, recovered);
        var renewed = await Written(_site.Start(recovered), 1);
        Assert.Empty(renewed.Nodes[0].Warnings);
        AssertResult(0, 2 + writes, await _site.Recover());
    }

    [Fact]
    public async Task A_restore_does_not_join_log_files_of_diverged_histories_even_if_no_node_recorded_the_divergence()
    {
        await RolledBack(nodes: 1, writes: 30);
        Assert.True(Location.Files.Remove(Location.Files.Values.Single(file => file.Name is ForkRecord).Name));

        AssertResult(3, 11, await _site.Recover(), "two histories", "of the earlier history", "recover that disk");
    }

    [Fact]
    public async Task A_restore_does_not_report_a_log_file_of_a_diverged_history_as_unreadable()
    {
        await RolledBack(nodes: 1, writes: 30);

        var restore = await _site.Recover();

        AssertResult(3, 11, restore, "of the earlier history");
        Assert.DoesNotContain("cannot be read", restore.Message, StringComparison.Ordinal);
        Assert.Empty(restore.Notes);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(30)]
    public async Task A_restore_separates_diverged_histories_even_if_the_divergence_was_recorded_at_a_shared_entry(int writes)
    {
        var cluster = await Written(_site.Create(), 1);
        var snapshot = cluster.CopyDisk();
        await Written(cluster, 10);
        cluster.RollBack(snapshot, keepsTerm: true);
        Location.Put(cluster, new ForkRecord(SimNode.Name, cluster.Id, EntryStamp.Of(snapshot.History[^1])), content: null);
        await Written(cluster, writes);

        AssertResult(3, 11, await _site.Recover(), "is of the earlier history");
        AssertResult(0, 1 + writes, await Operator.FromDisk(cluster.CopyDisk()));
    }

    [Fact]
    public async Task Restoring_to_a_position_that_exists_in_two_diverged_histories_is_reported_as_incomplete()
    {
        var cluster = await RolledBack(nodes: 1, writes: 30);

        AssertResult(3, 4, await Operator.FromLocation(RestoreTarget.Before(cluster.History[5].Position)), "Both can have the position");
    }

    [Fact]
    public async Task Restoring_a_time_after_a_disk_rollback_is_complete_only_if_a_backup_was_made_since_the_rollback()
    {
        var cluster = await RolledBack(nodes: 1, writes: 30);
        await _site.PassDays(1);
        await Written(cluster, 2);

        AssertResult(3, 11, await _site.Recover(EntryStamp.Of(cluster.History[20]).At), "of the earlier history");
        AssertResult(0, 32, await _site.Recover(EntryStamp.Of(cluster.History[^1]).At));
    }

    [Fact]
    public async Task A_restore_suggests_neither_ancestor_clusters_nor_clusters_created_after_the_requested_time()
    {
        var parent = await Written(_site.Create(), 0);
        await Written(parent, 5);
        parent.Kill();
        var child = await Written(_site.Start(await _site.Recover()), 5);

        Assert.Empty((await _site.Recover()).Notes);
        Assert.Empty((await _site.Recover(EntryStamp.Of(parent.History[3]).At)).Notes);
        Assert.Empty((await Operator.FromLocation(RestoreTarget.Before(parent.History[3].Position))).Notes);
        Assert.EndsWith($"--line {child.Id}", Assert.Single((await _site.Recover(line: parent)).Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restoring_a_time_before_the_disks_were_rolled_back_to_old_copies_is_reported_as_complete()
    {
        var cluster = await RolledBack(nodes: 1, writes: 30);

        AssertResult(0, 4, await _site.Recover(EntryStamp.Of(cluster.Undone.Single()[5]).At));
    }

    [Fact]
    public async Task Each_log_file_begins_with_the_last_entry_of_the_file_before_it_also_after_a_gap_was_filled()
    {
        var cluster = await Written(_site.Create(), 0);
        await Written(cluster, 50);
        Location.Files.Remove(Location.Logs.Single(file => ((LogFile)file.Name).Covers(30)).Name);
        await _site.Pass(TimeSpan.FromHours(1));

        var files = Location.Logs.Select(file => (LogFile)file.Name).OrderBy(file => file.Last).ToList();
        Assert.Equal([(1L, 1L), (1L, 21L), (21L, 41L), (41L, 51L)], files.Select(file => (file.First, file.Last.Index)));
    }

    [Fact]
    public async Task A_restore_prefetches_eight_log_files_before_applying_the_first()
    {
        await Written(await Written(_site.Create(), 0), 400);
        using var store = Location.Open(user: null);
        var source = new LocationSource(await store.ListAll(SimNode.Name, Cancelled));
        var run = new RestoreRun(source, new("location", Location.Now), Location.Reader([]));
        await run.Decide(Cancelled);
        var before = Location.Requests;

        await run.ReadLog(Cancelled).FirstAsync(Cancelled);

        Assert.Equal(8, Location.Requests - before);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(-2)]
    public async Task A_point_in_time_restore_picks_the_right_cluster_even_if_an_earlier_restore_ran_with_a_wrong_clock(int hours)
    {
        var parent = await Written(_site.Create(), 0);
        await Written(parent, 3);
        var early = Location.Now;
        await Written(parent, 1);
        parent.Kill();
        var restore = await _site.Recover(early);
        Operator.Ahead = TimeSpan.FromHours(hours);
        var child = await Written(_site.Start(restore), 20);
        Operator.Ahead = TimeSpan.Zero;

        AssertResult(0, 23, await _site.Recover(Location.Now));
        AssertResult(0, 4, await _site.Recover(child.Created));
    }

    [Fact]
    public async Task If_an_earlier_release_recorded_a_wrong_restore_time_recover_corrects_it_or_asks_for_a_cluster_id()
    {
        var parent = await Written(_site.Create(), 3);
        parent.Kill();
        await _site.Settle();
        var child = await Written(_site.Start(await _site.Recover()), 20);
        var origin = Location.Files.Values.Select(file => file.Name).OfType<OriginRecord>().Single();
        Location.Files.Remove(origin);
        Location.Put(child, origin with { At = origin.At.AddHours(2) }, content: null);

        AssertResult(0, 23, await _site.Recover(Location.Now));
        AssertResult(1, 0, await _site.Recover(child.Created.AddSeconds(1.1)), "--line ID");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_rolling_change_of_the_backup_encryption_key_causes_no_warning()
    {
        var cluster = await Written(_site.Create(nodes: 3, _site.NewKey()), 1);
        var key = _site.NewKey();
        for (var tick = 0; tick < 180; tick++)
        {
            cluster.Keys[Math.Max(0, 2 - (tick / 12))] = key; // every two minutes, and the leader last
            cluster.Write();
            Location.Now += TimeSpan.FromSeconds(10);
            await cluster.Poll();
            Assert.All(cluster.Nodes, node => Assert.Empty(node.Warnings));
        }

        AssertResult(0, 181, await _site.Recover(keys: [key]));
    }

    private static void AssertResult(int exitCode, int documents, SimRestore restore, params string[] facts)
    {
        Assert.True(restore.ExitCode == exitCode, $"exit code {restore.ExitCode}: {restore.Message}");
        Assert.Equal(documents, restore.Documents);
        Assert.All(facts, fact => Assert.Contains(fact, restore.Message, StringComparison.Ordinal));
    }

    /// <summary>One document, ten that are undone, and then others with the same positions.</summary>
    private async Task<SimCluster> RolledBack(int nodes, int writes)
    {
        var cluster = await Written(_site.Create(nodes), 1);
        var snapshot = cluster.CopyDisk();
        await Written(cluster, 10);
        cluster.RollBack(snapshot, keepsTerm: true);
        return await Written(cluster, writes);
    }

    private async Task<SimCluster> Written(SimCluster cluster, int documents)
    {
        cluster.Write(documents);
        await _site.Settle();
        return cluster;
    }
}
