using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Connections;

namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class FolderComparisonTests : ClusterFolderTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task The_status_fails_for_undelivered_changes_and_in_an_outdated_copy()
    {
        await Init($"n1={Address()}");
        File.Delete(PathOf("revision")); // as in release 1.0.1785
        File.Delete(PathOf("n1/revision"));
        var node = Serve(await Deliver("n1"));
        Assert.Empty((await WaitUntilWell())["notes"]!.AsArray());
        var safe = await CopyFolder("safe");

        EditDescription(cluster => cluster["Settings"]!["Backups"]!["To"] = Directory.CreateDirectory($"{BackupLocation}2").FullName);
        File.WriteAllText(PathOf("backup.key"), "another key for the backups\n");
        Assert.Contains("settings, backup location, backup key. Run 'cluster deploy'", await Run("cluster status", code: 1));
        await Run("cluster renew");
        Assert.Contains("certificates. The folder is newer (revision 1; the node has 0)", await Run("cluster status", code: 1));
        await node.Stop();
        Serve(await Deliver("n1"));
        await WaitUntilWell();

        var outdated = await RunIn(safe, "cluster status", code: 1);
        Assert.Contains("newer (revision 1) than this folder (revision 0)", outdated);
        Assert.Contains("differs in: settings, backup location, backup key", outdated);
        Assert.Contains("may not restore", outdated);
        File.WriteAllText(Path.Combine(safe, "n1/secret"), new string('x', 64));
        Assert.Contains("differs in: the cluster's secret", await RunIn(safe, "cluster status", code: 1));
    }

    [Fact]
    public async Task A_node_of_an_earlier_release_is_compared_by_its_certificate_and_confirms_no_revocation()
    {
        await Init($"n1={Address()}");

        Assert.Empty(Compare(DateTime.MaxValue).Warnings);
        Assert.Contains("were not compared", Assert.Single(Compare(DateTime.MaxValue).Notes));
        Assert.Contains("changes that the node lacks", Assert.Single(Compare(DateTime.UtcNow).Warnings));
        File.WriteAllText(PathOf("keys.json.revoked"), $"{new string('a', 64)} # shop");
        Assert.Contains("does not confirm the revocation of 'shop'", Assert.Single(Compare(DateTime.MaxValue).Warnings));

        FolderComparison Compare(DateTime certificateEnd)
        {
            var comparison = new FolderComparison(new ClusterFolder(Shop), new ClusterNode("n1") { Reachable = true }, revocations: null);
            comparison.Run(certificateEnd);
            return comparison;
        }
    }

    [Fact]
    public async Task Each_change_raises_the_revision_of_all_folders()
    {
        await Init($"n1={Address()}");
        string[] commands = [$"cluster add n2={Address()}", "key create shop --scopes read", "key revoke shop", "cluster renew"];
        foreach (var (index, command) in commands.Index())
        {
            await Run(command, code: command == "key revoke shop" ? 1 : 0); // no cluster confirms it
            Assert.All(["revision", "n1/revision", "n2/revision"], file => Assert.Equal($"{index + 2}", Read(file)));
        }

        File.WriteAllText(PathOf("revision"), "<<<<<<< HEAD\n5\n");
        Assert.Contains("must contain one number", await Run("cluster renew", code: 1));
    }
}
