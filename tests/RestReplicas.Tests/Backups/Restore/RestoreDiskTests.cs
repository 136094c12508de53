using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Restore;
using RestReplicas.Configuration.Loading;
using RestReplicas.Storage.Files;

namespace RestReplicas.Tests.Backups.Restore;

/// <summary><c>recover --data</c> on the disks of real nodes, beside their backup location.</summary>
[Tier(Tier.Full)]
public sealed class RestoreDiskTests() : RestoreTest(ceph: null!)
{
    private string Disk => Path.Combine(Folder, "n1");

    [Fact]
    public async Task A_node_rolled_back_to_an_old_disk_copy_warns_and_restores_are_incomplete_until_recover_is_run()
    {
        var settings = Settings();
        await Run(Folder, settings, "base");
        var snapshot = Copy(Disk, "snapshot");
        await Run(Folder, settings, "undone");
        Directory.Delete(Disk, recursive: true);
        Directory.Move(snapshot, Disk);
        foreach (var id in (string[])["real1", "real2", "real3"])
        {
            await using var node = await WebNode.StartAlone(Folder, settings);
            await node.Write(id);
            await Warns(node, "put back", $"'restreplicas recover --data {Disk} --name n1' on n1");
            Assert.Null(node.Reporter.Describe().Backup?.RestorableUntil);
            await node.Shutdown();
        }

        Assert.Contains("two histories", (await Recover(settings)).Plan.Missing, StringComparison.Ordinal);
        var listing = await Task.Run(() => ServerCommands.Run("backups", "--from", settings[0].Value).Output, Cancelled);
        Assert.Contains("two histories", listing, StringComparison.Ordinal);
        Assert.DoesNotContain("restorable", listing, StringComparison.Ordinal);

        Assert.Equal(0, (await RecoverDisk(Disk, settings)).Plan.ExitCode);
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            Assert.Empty(WarningsOf(node));
        }

        Assert.Equal("base real1 real2 real3", await RestoredIds(settings));
    }

    [Fact]
    public async Task After_a_disk_rollback_every_node_warns_that_recover_must_be_run_on_the_leader()
    {
        var settings = Settings();
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, .. settings]);
        var id = (await cluster.Leader()).Status.View.Configuration!.Cluster;
        var fork = Path.Combine(settings[0].Value, new ForkRecord("restreplicas", id, new(new(new(1), 1), DateTime.UnixEpoch)).ToString());
        await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));
        Directory.CreateDirectory(Path.GetDirectoryName(fork)!);
        await File.WriteAllTextAsync(fork, "", Cancelled);

        foreach (var name in cluster.Voters.Keys)
        {
            await cluster.Start(name, settings);
        }

        await Eventually.Holds(() => cluster.Nodes.Any(leader => leader.Status.Leads && cluster.Nodes.All(node => Names(node, leader))));

        static bool Names(WebNode node, WebNode leader) =>
            node.Status.Warnings.Any(warning => warning.ContainsAll("put back", $"--name {leader.Status.Name}' on {leader.Status.Name}."));
    }

    [Fact]
    public async Task Recover_refuses_and_preserves_a_data_directory_that_lacks_the_file_naming_its_current_data_folder()
    {
        await Run(Folder, Settings(), "kept");
        var current = Path.Combine(Disk, "current");
        File.Delete(current);

        var refusal = await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, settings: []));

        Assert.Contains($"write the line 'gen-1' to '{current}'", refusal.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(Disk, "recovering")));
        await File.WriteAllTextAsync(Path.Combine(Disk, "recovering"), "gen-2\n", Cancelled);
        await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, settings: []));
        await File.WriteAllTextAsync(current, "gen-1\n", Cancelled);
        await RecoverDisk(Disk, settings: []);
        await using var node = await WebNode.StartAlone(Folder);
        Assert.Equal("kept", await Ids(node));
    }

    [Fact]
    public async Task Recover_refuses_a_data_directory_without_cluster_data_and_leaves_it_unchanged()
    {
        await (await WebNode.Start("n1", Folder, WebNode.Voters(3))).DisposeAsync();

        var refusal = await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, Settings(), "--force"));

        Assert.True(refusal.Message.ContainsAll("no data of a cluster", "whose disk is left", "Nothing was changed."), refusal.Message);
        Assert.Equal("gen-1\n", await File.ReadAllTextAsync(Path.Combine(Disk, "current"), Cancelled));
        await (await WebNode.Start("n1", Folder, WebNode.Voters(3))).DisposeAsync();
    }

    [Fact]
    public async Task Recover_refuses_the_disk_of_a_replaced_cluster_unless_its_cluster_id_is_given()
    {
        var settings = Settings();
        var old = await Run(Folder, settings, "old");
        await Recover(settings);
        var successor = await Run(LastFolder, settings, "new");

        var refusal = await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, settings));

        Assert.Contains($"add --line {old}.", refusal.Message, StringComparison.Ordinal);
        Assert.Matches(@"with writes until \S+ \d\d:\d\d:\d\d\.\d{3} UTC", refusal.Message);
        Assert.Contains($"--from {settings[0].Value} --line {successor}\n", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await RecoverDisk(Disk, settings, "--line", old)).Plan.ExitCode);
        await using var node = await WebNode.StartAlone(Folder);
        Assert.Equal("old", await Ids(node));
    }

    [Fact]
    public async Task Recover_refuses_a_disk_marked_as_replaced_by_a_restored_cluster_even_without_a_backup_location()
    {
        var id = new ClusterId(Guid.Parse(await Run(Folder, Settings(), "old")));
        var successor = new ClusterId(Guid.NewGuid());
        new ClusterLineage(id) { ReplacedBy = successor }.Write(Disk);

        var refusal = await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, settings: []));

        Assert.True(refusal.Message.ContainsAll($"{successor} has replaced it", $"add --line {id}."), refusal.Message);
    }

    [Fact]
    public async Task Recovering_a_disk_older_than_the_backups_exits_with_3_and_prints_a_command_for_the_later_writes()
    {
        var settings = Settings();
        await Run(Folder, settings, "early");
        var behind = Copy(Disk, "behind");
        await Run(Folder, settings, "late");
        Directory.Delete(Disk, recursive: true);
        Directory.Move(behind, Disk);

        var plan = (await RecoverDisk(Disk, settings, "--force")).Plan;

        Assert.Equal(3, plan.ExitCode);
        Assert.DoesNotContain("--force", plan.Missing, StringComparison.Ordinal);
        Directory.Move(Disk, behind);
        var command = plan.Missing!.Split("dotnet RestReplicas.dll recover ")[1].Trim().Split(' ');
        Assert.Equal(0, await ServerCommands.Recover(command));
        await using var node = await WebNode.StartAlone(Folder);
        Assert.Equal("early late", await Ids(node));
    }

    [Fact]
    public async Task Recovering_a_disk_succeeds_with_a_warning_if_the_backup_location_is_unreachable()
    {
        var settings = Settings();
        await Run(Folder, settings, "kept");
        Directory.Delete(settings[0].Value, recursive: true);

        var plan = (await RecoverDisk(Disk, settings)).Plan;

        Assert.Equal(0, plan.ExitCode);
        Assert.StartsWith($"{settings[0].Value} cannot be listed", Assert.Single(plan.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recovering_a_disk_marked_as_damaged_needs_force_and_then_exits_with_3()
    {
        await using (var node = await WebNode.StartAlone(Folder))
        {
            node.Data.MarkDamaged("A majority has another state.");
        }

        var refusal = await Assert.ThrowsAsync<StartupException>(() => RecoverDisk(Disk, settings: []));
        var forced = await RecoverDisk(Disk, settings: [], "--force");

        Assert.True(refusal.Message.ContainsAll("A majority has another state.", "--force"), refusal.Message);
        Assert.Equal(3, forced.Plan.ExitCode);
        Assert.Equal("The data is damaged, and is taken as it is: A majority has another state.", forced.Plan.Missing);
    }

    [Fact]
    public async Task A_restored_cluster_records_its_actual_start_time_even_if_recover_ran_with_a_clock_that_was_ahead()
    {
        var settings = Settings();
        await Run(Folder, settings, "old");
        await Recover(settings);
        var data = Path.Combine(LastFolder, "n1");
        var lineage = ClusterLineage.Read(data)!;
        var records = CatalogRecord.ParseAll("restreplicas", lineage.Cluster, lineage.Origin)
            .Select(record => record is OriginRecord origin ? origin with { At = origin.At.AddHours(2) } : record);
        (lineage with { Origin = string.Join(' ', records.Select(record => record.Fact)) }).Write(data);
        var started = await Pause();

        await Run(LastFolder, settings, "new");

        var file = Directory.GetFiles(settings[0].Value, "origin_*", SearchOption.AllDirectories).Single();
        var recorded = (OriginRecord)CatalogRecord.Parse(Path.GetRelativePath(settings[0].Value, file))!;
        Assert.InRange(recorded.At, started.UtcDateTime, DateTime.UtcNow);
        Assert.Equal("new old", await RestoredIds(settings, "--at", $"{await Pause():O}"));
    }

    private static Task<Restored> RecoverDisk(string data, (string Key, string Value)[] settings, params string[] options)
    {
        string[] all = ["--data", data, "--name", "n1", .. settings.Select(setting => $"--{setting.Key}={setting.Value}"), .. options];
        return RecoverCommand.Restore(ServerCommands.ReadRecover(all), Invocation.Direct);
    }

    /// <summary>Runs a node until one more document is archived.</summary>
    /// <returns>The cluster id.</returns>
    private static async Task<string> Run(string folder, (string Key, string Value)[] settings, string id)
    {
        await using var node = await WebNode.StartAlone(folder, settings);
        await IsLogged(node);
        await Write(node, id);
        return IdOf(node);
    }

    private string Copy(string directory, string name)
    {
        var copy = Path.Combine(Folder, name);
        Assert.Equal(0, Utility.Run("cp", "--archive", directory, copy).ExitCode);
        return copy;
    }
}
