using RestReplicas.Backups.Schedule;
using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Restore;

/// <summary>Accidents of operators, on real nodes. <c>Simulation/</c> has many more, and those that take weeks.</summary>
[Collection(SharedCeph.Name)]
[Tier(Tier.Full)]
public sealed class RestoreAccidentTests(CephServer ceph) : RestoreTest(ceph)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_requires_a_cluster_id_if_a_recreated_cluster_shares_the_backup_location_with_the_old_cluster(bool isBucket)
    {
        var settings = Settings(isBucket);
        var ids = new List<string>();
        foreach (var name in (string[])["old", "new"])
        {
            await using var node = await WebNode.StartAlone(NewFolder(name), [.. settings, ("Backups:GuardBootstrap", "false")]);
            await Write(node, $"{name}1", $"{name}2");
            ids.Add(IdOf(node));
            await (name == "new" ? Warns(node, ids[0], "began empty") : Task.CompletedTask);
        }

        Assert.True((await Refusal(settings)).ContainsAll([.. ids, "--line ID"]));
        Assert.Equal("new1 new2", await RestoredIds(settings, "--line", ids[1]));
        Assert.Equal("old1 old2", await RestoredIds(settings, "--line", ids[0]));
    }

    [Fact]
    public async Task A_restored_copy_of_a_cluster_does_not_delete_or_supersede_the_backups_of_the_original_cluster()
    {
        (string Key, string Value)[] settings = [.. Settings(), ("Backups:Every", "00:00:01"), ("Backups:Keep", "1")];
        string real;
        (string, string)[] keepsAll = [.. settings, ("Backups:Every", "00:00:20"), ("Backups:Keep", "1000")]; // the restore reads them
        await using (var original = await WebNode.StartAlone(Folder, keepsAll))
        {
            await Write(original, "real");
            real = IdOf(original);
            await using var copy = await Restore(settings);
            await Write(copy, "test");
            var first = copy.Backups.Newest!.Name!;
            await Eventually.Holds(() => !File.Exists(Path.Combine(settings[0].Value, first)));
            await copy.Shutdown();
            await Warns(original, IdOf(copy), $"--line {real}");
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => Recover(settings)) is StartupException);
        }

        Assert.Equal("real", await RestoredIds(settings, "--line", real));
    }

    [Fact]
    public async Task A_restore_drill_under_another_cluster_name_does_not_affect_the_real_clusters_backups()
    {
        var settings = Settings();
        await using (var real = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(real);
            await Write(real, "real");
            Assert.Equal(0, await ServerCommands.Recover(Arguments(settings, "--Cluster:Name=drill", "--of", "restreplicas")));
            await using var drill = await WebNode.StartAlone(LastFolder, [.. settings, ("Cluster:Name", "drill")]);
            await Write(drill, "test");
            Assert.Equal("real test", await Ids(drill));
            Assert.Empty(WarningsOf(drill));
        }

        Assert.Equal("real", await RestoredIds(settings));
    }

    [Fact]
    public async Task A_second_restore_to_a_later_time_has_the_later_writes_and_supersedes_the_first_restore()
    {
        var settings = Settings();
        var times = new List<string>();
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            foreach (var id in (string[])["one", "two", "wrong"])
            {
                await Write(node, id);
                times.Add($"{await Pause():O}");
            }
        }

        foreach (var (at, expected) in times.Zip(["one", "one two"]))
        {
            await using var attempt = await Restore(settings, "--at", at);
            await IsLogged(attempt);
            Assert.Equal(expected, await Ids(attempt));
            Assert.Empty(WarningsOf(attempt));
        }

        Assert.Equal("one two", await RestoredIds(settings));
    }

    [Fact]
    public async Task After_a_backup_key_change_the_new_key_restores_the_latest_state_but_an_earlier_time_needs_the_old_key()
    {
        var settings = Settings();
        var old = Write("old", await File.ReadAllTextAsync(settings[1].Value, Cancelled));
        string before;
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            await Write(node, "before");
            before = $"{await Pause():O}";
            await node.Write("after"); // the new key's backup may be made at once, and must be too late for that time
            File.Move(Write("new", "another key of sixteen characters"), settings[1].Value, overwrite: true);
            await Write(node, "with");
            await Write(node, "without");
        }

        Assert.Equal("after before with without", await RestoredIds(settings));
        Assert.Contains("once for each key", await Refusal(settings, "--at", before), StringComparison.Ordinal);
        Assert.Equal("before", await RestoredIds(settings, "--at", before, $"--Backups:KeyFile={old}"));
        Assert.Contains("another key", (await Recover(settings[..1], $"--Backups:KeyFile={old}")).Plan.Missing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_log_files_are_detected_and_archived_again()
    {
        (string Key, string Value)[] settings = Settings();
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            await Write(node, "one", "repeated"); // the next file repeats the last entry
            Array.ForEach(Directory.GetFiles(settings[0].Value, "*.log.gpg", SearchOption.AllDirectories), File.Delete);
            await Write(node, "two");
        }

        Assert.Contains("are in no log file", (await Recover(settings)).Plan.Missing, StringComparison.Ordinal);
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Warns(node, "disappeared");
            await IsLogged(node);
        }

        Assert.Equal("one repeated two", await RestoredIds(settings));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_graceful_shutdown_archives_the_last_writes(bool isBucket)
    {
        (string Key, string Value)[] settings = [.. Settings(isBucket), ("Backups:LogEvery", "01:00:00")];
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Eventually.Holds(() => node.Backups.Newest?.At is not null);
            await node.Write("last");
            node.Services.GetRequiredService<ScheduledBackups>().LastWriteLimit = Eventually.Limit;
            await node.Shutdown();
        }

        Assert.Equal("last", await RestoredIds(settings));
    }

    [Fact]
    public async Task A_node_joining_a_restored_cluster_records_in_its_own_backup_location_that_the_original_cluster_was_replaced()
    {
        var settings = Settings();
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Write(node, "old");
        }

        (string Key, string Value)[] second = [("Backups:To", NewFolder("second")), .. settings[1..], ("Backups:Every", "00:00:02")];
        foreach (var file in Directory.GetFiles(settings[0].Value, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(second[0].Value, Path.GetRelativePath(settings[0].Value, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await Recover(settings);
        var voters = WebNode.Voters(2);
        await using (var leader = await WebNode.Start("n1", LastFolder, voters, [.. settings, WebNode.KeepsLeading]))
        await using (var learner = await WebNode.Start("n2", LastFolder, voters, second))
        {
            await leader.Until(status => status.Leads);
            await leader.Write("new");
            await IsLogged(learner);
            await Eventually.Holds(() => Directory.EnumerateFiles(second[0].Value, "replaces_*", SearchOption.AllDirectories).Any());
            Assert.Equal(leader.Node.Lineage?.Origin, learner.Node.Lineage?.Origin);
        }

        Assert.Equal("new old", await RestoredIds(second));
    }

    [Fact]
    public async Task After_recovery_from_a_data_directory_a_restore_defaults_to_the_recovered_cluster_instead_of_the_original()
    {
        var settings = Settings();
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Write(node, "old");
        }

        await ServerCommands.Recover(["--data", Path.Combine(Folder, "n1"), "--name", "n1", $"--Backups:To={settings[0].Value}"]);
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Write(node, "new");
            Assert.Empty(WarningsOf(node));
        }

        Assert.Equal("new old", await RestoredIds(settings));
    }
}
