using RestReplicas.Operations.Backups;

namespace RestReplicas.CommandLine.Tests.Backups;

/// <summary>What an operator types to restore a backup.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class RestoreTests(ServedCluster served) : FolderTest
{
    [Fact]
    public async Task Recovering_from_a_backup_is_refused_while_a_voting_node_is_reachable_and_otherwise_warns_of_data_loss()
    {
        using var http = new HttpClient { Timeout = Eventually.Limit }; // a thread of low priority copies the data
        await new BackupDownload(http, served.Urls[1], Folder).Run(TestContext.Current.CancellationToken);
        var backup = Assert.Single(Directory.GetFiles(Folder));
        Assert.Matches(@"^n2-\d+\.\d+\.db$", Path.GetFileName(backup)); // the node, and its last write

        using var voter = new TcpListener(IPAddress.Loopback, 0);
        voter.Start();
        var url = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{((IPEndPoint)voter.LocalEndpoint).Port}");
        Assert.Contains($"n2 ({url})", await Recover(backup, url, code: 1), StringComparison.Ordinal);

        voter.Stop();
        Assert.Contains("is lost", await Recover(backup, url, code: 0), StringComparison.Ordinal);
    }

    private Task<string> Recover(string backup, string voter, int code)
    {
        string[] arguments = ["recover", "--from", backup, "--data", Path.Combine(Folder, "data"), "--name", "n1", $"--Cluster:Voters:n2={voter}", "--Cluster:Voters:n3=http://127.0.0.1:1"];
        return Cli.Output([.. Cli.Local, .. arguments], code);
    }
}
