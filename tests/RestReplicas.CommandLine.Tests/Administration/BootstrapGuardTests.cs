namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class BootstrapGuardTests : ClusterFolderTest
{
    [Fact]
    public async Task Nodes_without_disks_wait_until_one_has_restored_the_backups()
    {
        await Init($"n1={Address()} n2={Address()}");
        var first = Serve("n1");
        var second = Serve("n2");
        await StoreDocument();
        await LoseDisk(first, "n1");
        Assert.Contains("still answers", await RunIn(PathOf("n1"), "recover", code: 1));
        await LoseDisk(second, "n2");

        first = Serve("n1");
        await first.WaitForLine("has backups of 'restreplicas'");

        // The second node sees no reason to wait: its folder is an early copy, and its backup disk is not mounted.
        Directory.CreateDirectory(PathOf("n2/data"));
        File.WriteAllText(PathOf("n2/data/first-start"), $"{DateTimeOffset.UtcNow.AddDays(1):O}");
        var unmounted = Directory.CreateDirectory(Path.Combine(Folder, "unmounted"));
        EditDescription(cluster => cluster["Nodes"]!["n2"]!["Settings"]!["Backups"] = new JsonObject { ["To"] = unmounted.FullName });
        await Run("cluster renew");
        await Serve("n2").WaitForLine("is checking");
        var timeToBootstrap = Eventually.HoldFaultFor(TimeSpan.FromSeconds(8));
        Assert.Contains("restorable", await Run("backups"));
        await timeToBootstrap;
        Assert.Contains("The cluster has not started", await Run("cluster status", code: 1));
        await first.Stop();
        Assert.Contains("The plan is complete", await RunIn(PathOf("n1"), "recover --dry-run"));
        Assert.Contains("has no cluster, so the source is", await RunIn(PathOf("n1"), "recover"));
        Assert.Contains("Takes the data in", await RunIn(PathOf("n1"), "recover"));
        Assert.Contains("already contains data", await RunIn(PathOf("n1"), $"recover --from {BackupLocation}", code: 1));

        unmounted.Delete();
        SymbolicLinks.CreateToFolder(unmounted.FullName, BackupLocation);
        Serve("n1");
        await WaitUntilWell();
        Assert.Contains("Edda", await Run("export"));
        await Run("cluster transfer n2");
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_missing_or_empty_location_starts_no_cluster_until_the_operator_asks_once()
    {
        await Init($"n1={Address()}");
        var node = Serve("n1");
        await WaitUntilWell();
        await LoseDisk(node, "n1");
        Directory.Delete(BackupLocation, recursive: true);

        node = Serve("n1");
        await node.WaitForLine("cannot be read");
        Directory.CreateDirectory(BackupLocation);
        await node.WaitForLine("that its disk is mounted");
        var status = await Run("cluster status", code: 1);
        Assert.Contains("The cluster has not started", status);

        var permit = PathOf("n1/data/start-empty");
        Assert.Contains($"touch {permit}", status);
        File.WriteAllText(permit, "");
        await WaitUntilWell();
        await Eventually.Holds(() => !File.Exists(permit));
    }

    [Fact]
    public async Task A_node_from_an_old_copy_of_a_new_folder_waits_and_shows_no_empty_state()
    {
        await Init($"n1={Address()}");
        File.WriteAllText(PathOf("n1/data/first-start"), $"{DateTimeOffset.UtcNow.AddSeconds(-1):O}");

        await Serve("n1").WaitForLine("has no backups of");

        Assert.Contains("no data yet", await Run("backup", code: 1));
        var url = $"{SettingsOf("n1")["Node"]!["PublicUrl"]}/v1/books/edda?timeout=100";
        string[] read = ["curl", "-s", "--cacert", PathOf("authority.pem"), "-H", $"X-Api-Key: {Read("admin.key")}", url];
        Assert.Equal(503, (int)JsonNode.Parse(await Cli.Output(read))!["status"]!);
    }

    [Theory, Tier(Tier.Extended)]
    [InlineData("_indexes/email", """{"path":"email","unique":true}""")]
    [InlineData("_schema", """{"required":["email"]}""")]
    public async Task A_node_without_its_disk_waits_if_the_backups_have_only_a_constraint(string route, string constraint)
    {
        await Init($"n1={Address()}");
        var node = Serve("n1", "--Backups:Every=00:00:02", "--Backups:Keep=1000");
        await node.WaitForLine("Made the backup");
        string[] curl = ["curl", "-sf", "--cacert", PathOf("authority.pem"), "-H", $"X-Api-Key: {Read("admin.key")}"];
        var url = $"{SettingsOf("n1")["Node"]!["PublicUrl"]}/v1/users/{route}";
        await Cli.Output([.. curl, "-X", "PUT", "-H", "Content-Type: application/json", "-d", constraint, url]);

        // A record precedes its backup. With the third one, a backup has the whole log, so the log is no reason to wait.
        var records = Path.Combine(BackupLocation, "records");
        await Eventually.Holds(() => Directory.GetFiles(records, "constraints_*", SearchOption.AllDirectories).Length >= 3);
        await LoseDisk(node, "n1");

        await Serve("n1").WaitForLine("has backups of 'restreplicas'");
    }

    private async Task StoreDocument()
    {
        await WaitUntilWell();
        File.WriteAllText(Path.Combine(Folder, "books.json"), """[{"title":"Edda"}]""");
        await Run("import ../books.json --collection books");
        var written = DateTime.UtcNow;
        await Eventually.Holds(async () => (DateTime?)(await WaitUntilWell())["restorableUntil"] > written);
    }

    private async Task LoseDisk(ChildProcess process, string node)
    {
        await process.Kill();
        Directory.Delete(PathOf($"{node}/data"), recursive: true);
    }
}
