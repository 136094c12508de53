namespace RestReplicas.CommandLine.Tests.Administration;

public sealed class FolderDrillTests(CephServer ceph) : ClusterFolderTest, IClassFixture<CephServer>
{
    [Fact, Tier(Tier.Extended)]
    public async Task The_documented_drill_restores_from_S3_in_the_clusters_folder_while_the_cluster_runs()
    {
        var s3 = ceph.Settings("shop").ToDictionary();
        await RunIn(
            Folder,
            $"cluster init n1={Address()} n2={Address()} --name shop --output shop --backups {s3["Backups:To"]} "
            + $"--s3-endpoint {s3["Backups:S3Endpoint"]} --s3-access-key {s3["Backups:S3AccessKey"]} "
            + $"--s3-secret-file {s3["Backups:S3SecretFile"]}");
        Serve("n1");
        Serve("n2");
        await WaitUntilWell();
        File.WriteAllText(Path.Combine(Folder, "books.json"), """[{"title":"Edda"}]""");
        await Run("import ../books.json --collection books");
        var written = DateTime.UtcNow;
        await Eventually.Holds(async () => (DateTime?)(await WaitUntilWell())["restorableUntil"] > written);

        var page = File.ReadLines(Path.Combine(Programs.Repository, "docs/operate/restore.md"));
        var drill = WordsOf("recover", page.SkipWhile(line => line != "## Run a drill"));
        var report = await Run(drill.Replace("--of restreplicas", "--of shop", StringComparison.Ordinal));

        var ports = Ports.Free(2);
        var serve = WordsOf("serve", report.Split('\n'))
            .Replace(":8181", $":{ports[0]}", StringComparison.Ordinal)
            .Replace(":9181", $":{ports[1]}", StringComparison.Ordinal);
        Serve(".", serve.Split(' ')[1..]);
        string[] read = ["curl", "-s", $"http://127.0.0.1:{ports[0]}/v1/books"];
        await Eventually.Holds(async () => (await Cli.Run(read)).Output.Contains("Edda", StringComparison.Ordinal));

        Assert.Contains("To run this copy", await Run($"recover --from {s3["Backups:To"]} --of shop --data ../second --name n1"));
        Assert.Contains("For a drill here", await Run("recover --of shop --Cluster:Name=shop --data ../third", code: 1));
        Assert.Contains("--name is required", await Run("recover --Cluster:Name=drill --data n2/data", code: 1));
        await WaitUntilWell();
    }

    /// <summary>Returns the first line with that command, without the program's name.</summary>
    private static string WordsOf(string command, IEnumerable<string> lines)
    {
        var start = $" {command} --";
        var found = lines.First(line => line.Contains(start, StringComparison.Ordinal));
        return found[found.IndexOf(start, StringComparison.Ordinal)..].Trim();
    }
}
