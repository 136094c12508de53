using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Backups.Restore;

namespace RestReplicas.Tests.CommandLine;

/// <summary>The options and the output of <c>recover</c> and <c>backups</c>, with the files of a real node.</summary>
[Tier(Tier.Full)]
public sealed class RecoverCommandTests() : RestoreTest(ceph: null!)
{
    private static string[] Server => [Programs.DotNet, typeof(Program).Assembly.Location];

    [Fact]
    public async Task Recovering_to_the_time_or_position_of_a_deletion_restores_the_documents_from_just_before_it()
    {
        var settings = Settings();
        string time;
        string position;
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            await Write(node, "a", "b");
            await Pause();
            position = (await node.Send("DELETE", "/v1/things?all=true")).Is(200)["Replica-At"]!;
            time = (await node.Get("/v1/things/a/_versions")).Json.GetProperty("items")[0].GetProperty("until").GetString()!;
            await IsLogged(node);
            Assert.Equal(2, (await node.Get($"/v1/things?.at={time}")).Json.GetProperty("items").GetArrayLength());
        }

        Assert.Equal("a b", await RestoredIds(settings, "--at", time));
        Assert.Equal("a b", await RestoredIds(settings, "--at", position));
        Assert.Equal("", await RestoredIds(settings));
        var otherTerm = $"9.{position.Split('.')[1]}";
        Assert.Contains($"no entry {otherTerm}", await Refusal(settings, "--at", otherTerm), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recover_with_force_uses_a_corrupted_backup_only_if_none_is_intact_and_names_the_damaged_document()
    {
        (string Key, string Value)[] settings = [Settings()[0], ("Backups:LogEvery", "00:00:00.2"), ("Backups:Every", "00:00:01")];
        await using (var node = await WebNode.StartAlone(Folder, [.. settings, ("Backups:Keep", "1000")]))
        {
            await IsLogged(node);
            await node.Write("invoice", """{"amount":1200}""");
            await Eventually.Holds(() => node.Backups.Newest!.Name!.EndsWith($"-{node.Status.Applied}.db", StringComparison.Ordinal));
            await IsLogged(node);
        }

        var intact = Directory.GetFiles(settings[0].Value, "*.db").Where(file => !ChangeAmount(file)).ToList();
        await using (var node = await Look(settings, "--force"))
        {
            Assert.Equal("""{"amount":1200}""", node.Body("invoice"));
        }

        intact.ForEach(File.Delete);
        Assert.True((await Refusal(settings)).ContainsAll("things/invoice", "--force"));
        var forced = await Recover(settings, "--force");
        Assert.Equal(3, forced.Plan.ExitCode);
        Assert.Contains("things/invoice does not match its hash", forced.Plan.Missing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_restore_under_another_cluster_name_needs_no_force_and_prints_the_command_to_start_its_node()
    {
        var settings = Settings();
        await using var real = await WebNode.StartAlone(Folder, settings);
        await Write(real, "real");
        var voter = $"--Cluster:Voters:n1={real.Status.Address.PeerUrl}";
        string[] drill = ["--of", "restreplicas", "--Cluster:Name=drill", "--name", "d1", voter];

        var output = await Cli.Output([.. Server, "recover", .. Arguments(settings, drill)]);

        var data = Path.Combine(LastFolder, "n1");
        Assert.Contains($".dll --Cluster:Name=drill --Node:Name=d1 --Node:DataDirectory={data} ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("aside", output, StringComparison.Ordinal);
        Assert.DoesNotContain("is lost", output, StringComparison.Ordinal);
        (string, string)[] asCopy = [("Cluster:Name", "drill"), ("Node:DataDirectory", data)];
        var alone = new Dictionary<string, string> { ["d1"] = WebNode.Voters(1)["n1"] };
        await using var copy = await WebNode.Start("d1", LastFolder, alone, asCopy);
        Assert.Empty((await copy.Until(status => status.Leads)).View.Configuration!.Replacing);
    }

    [Fact]
    public async Task Recovering_the_data_of_a_single_node_says_how_the_other_configured_voters_get_their_votes()
    {
        var settings = await LocationWithLog();
        var voters = WebNode.Voters(2).Select(voter => $"--Cluster:Voters:{voter.Key}={voter.Value}");

        var output = await Cli.Output([.. Server, "recover", .. Arguments(settings, [.. voters])]);

        Assert.Contains("Then give each its vote: PUT /cluster/voters/n2.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_prints_the_plan_has_the_exit_code_of_the_restore_and_creates_nothing()
    {
        var settings = await LocationWithLog();

        var complete = await Cli.Output([.. Server, "recover", .. Arguments(settings, "--dry-run")]);
        await File.WriteAllTextAsync(LastLogFile(settings), "damaged", Cancelled);
        var incomplete = await Cli.Output([.. Server, "recover", .. Arguments(settings, "--dry-run")], code: 3);

        Assert.True(complete.ContainsAll(".db.gpg, and the log after it", "would end at 1.", "The plan is complete."), complete);
        Assert.Matches(@"would end at \S+, of \S+ \d\d:\d\d:\d\d\.\d{3} UTC", complete);
        Assert.True(incomplete.ContainsAll("The plan is incomplete.", ".log.gpg cannot be read"), incomplete);
        Assert.False(Directory.Exists(LastFolder));
    }

    [Theory]
    [InlineData(Posix.SigInt)]
    [InlineData(Posix.SigHup)]
    [InlineData(Posix.SigKill)]
    public async Task An_interrupted_recover_leaves_no_startable_node_and_rerunning_it_restores_everything(int signal)
    {
        var settings = await LocationWithLog();
        var log = LastLogFile(settings);
        var aside = Path.Combine(Folder, "log file");
        File.Move(log, aside);
        Assert.Equal(0, Utility.Run("mkfifo", log).ExitCode); // recover waits for a writer
        var arguments = Arguments(settings);
        var data = Path.Combine(LastFolder, "n1");

        await using (var recover = new ChildProcess("/usr/bin/env", ["--default-signal=HUP,INT", .. Server, "recover", .. arguments]))
        {
            await Eventually.Holds(() => File.Exists(Path.Combine(data, "gen-1", "replica.db")));
            recover.Signal(signal);
            await recover.WaitForExit();
        }

        Assert.Equal(signal == Posix.SigKill, Directory.GetFiles(data, "*.db", SearchOption.AllDirectories).Length > 0);
        var refusal = await Assert.ThrowsAnyAsync<StartupException>(() => WebNode.StartAlone(LastFolder));
        Assert.Contains("Run the same 'recover' again", refusal.Message, StringComparison.Ordinal);

        File.Move(aside, log, overwrite: true);
        Assert.Equal(0, await ServerCommands.Recover(arguments));
        Assert.Equal([Path.Combine(data, "gen-1", "replica.db")], Directory.GetFiles(data, "*.db", SearchOption.AllDirectories));
        await using var node = await WebNode.StartAlone(LastFolder);
        Assert.Equal("a b", await Ids(node));
    }

    [Fact]
    public async Task Recover_never_deletes_files_that_were_already_in_the_data_directory()
    {
        var settings = await LocationWithLog();
        var data = NewFolder("data");
        var backup = Directory.GetFiles(settings[0].Value, "*.db.gpg").Single();
        var source = Path.Combine(NewFolder("data/snapshots"), "backup.db");
        File.Copy(backup, source);

        await Assert.ThrowsAsync<StartupException>(() => Recover(settings, "--data", data, "--from", Path.Combine(Folder, "typo")));
        await Recover(settings, "--data", data, "--from", source);

        Assert.Equal(await File.ReadAllBytesAsync(backup, Cancelled), await File.ReadAllBytesAsync(source, Cancelled));
        Assert.Equal(["gen-1", "snapshots"], Directory.GetDirectories(data).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Recover_from_an_outdated_copy_of_the_backups_exits_with_3_if_the_original_has_later_writes()
    {
        var settings = await LocationWithLog();
        var copy = Path.Combine(Folder, "copy");
        Assert.Equal(0, Utility.Run("cp", "--archive", settings[0].Value, copy).ExitCode);
        File.Delete(LastLogFile([("", copy)]));

        var plan = (await Recover(settings, "--from", copy)).Plan;

        Assert.Equal(3, plan.ExitCode);
        Assert.StartsWith($"{settings[0].Value} has later writes", plan.Missing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_backups_command_lists_each_clusters_backups_and_restorable_times_without_the_encryption_key()
    {
        var settings = await LocationWithLog();
        var restored = await Recover(settings);
        await using (var node = await WebNode.StartAlone(LastFolder, settings))
        {
            await Write(node, "c");
        }

        var output = await Task.Run(() => ServerCommands.Run("backups", "--from", settings[0].Value).Output, Cancelled);

        var clusters = output.Split("\nCluster ")[1..];
        Assert.Matches($@"^{restored.Data.From}\n  backup +restreplicas-\S+  no documents\n", clusters[0]);
        Assert.Matches($@"\n  restorable +\S+Z to \S+Z \(until {restored.Data.Last}\)\n$", clusters[0]);
        Assert.StartsWith($"{restored.Data.Cluster} (in use", clusters[1], StringComparison.Ordinal);
        Assert.Contains($"restored from  {restored.Data.From} at {restored.Data.Last}", clusters[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "--name", "job-x7")]
    [InlineData(true, "--name", "job-x7", "--dry-run")]
    [InlineData(false, "--name", "n1")]
    [InlineData(false, "--name", "job-x7", "--Cluster:Voters:job-x7=http://127.0.0.1:1")]
    [InlineData(false, "--name", "job-x7", "--of", "restreplicas", "--Cluster:Name=drill")]
    public async Task Recover_warns_of_a_name_that_neither_the_settings_nor_the_backup_know(bool warns, params string[] options)
    {
        var settings = await LocationWithLog();

        var output = await Cli.Output([.. Server, "recover", .. Arguments(settings, [.. options, "--force"])]);

        Assert.Equal(warns, output.Contains($"Warning: {options[1]} is neither in Cluster:Voters nor", StringComparison.Ordinal));
    }

    /// <returns>Whether the backup has the document.</returns>
    private static bool ChangeAmount(string backup)
    {
        var content = File.ReadAllBytes(backup);
        var found = content.AsSpan().IndexOf("\"amount\":1200"u8);
        if (found >= 0)
        {
            content[found + "\"amount\":".Length] = (byte)'9';
            File.WriteAllBytes(backup, content);
        }

        return found >= 0;
    }

    private static string LastLogFile((string Key, string Value)[] settings) =>
        Directory.GetFiles(settings[0].Value, "*.log.gpg", SearchOption.AllDirectories).Max(StringComparer.Ordinal)!;

    /// <summary>An empty backup, and the documents a and b in a log file each.</summary>
    private async Task<(string Key, string Value)[]> LocationWithLog()
    {
        var settings = Settings();
        await using var node = await WebNode.StartAlone(Folder, settings);
        await IsLogged(node);
        await Write(node, "a");
        await Write(node, "b");
        return settings;
    }
}
