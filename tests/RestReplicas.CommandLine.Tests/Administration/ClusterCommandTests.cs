namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class ClusterCommandTests : ClusterFolderTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task A_node_is_added_promoted_and_removed_and_each_command_can_be_repeated()
    {
        var first = Address("localhost");
        await Init($"n1={first}");
        var only = Serve("n1");
        await WaitUntilWell();
        Assert.Contains("only voter", await Run("cluster remove n1", code: 1));

        var added = Address();
        await RunTwice($"cluster add n2={added}");
        var second = Serve("n2");
        await WaitUntilWell();
        Assert.Contains("n2 is not a voter yet", await Run("cluster promote n2"));
        Assert.Contains("AwaitsVote", Read("cluster.json"));
        await only.Stop();
        only = Serve("n1");
        await Eventually.Holds(async () => (await Cli.Run([.. Cli.Local, "cluster", "transfer", "n1"], NoSystemRoots, Shop)).Code == 0);
        await RunTwice("cluster promote n2");
        Assert.DoesNotContain("AwaitsVote", Read("cluster.json"));
        Assert.Equal(["n1", "n2"], VotersOf("n1"));
        Assert.Contains("changes that the node lacks", await Run("cluster status", code: 1));
        await RunTwice("cluster transfer n2");
        Assert.Contains(added, Read("monitoring/prometheus.yml"));
        await Run("cluster remove n2");
        Assert.Matches("(?s)systemctl disable.*rm -r.*change-secret --finish", await Run("cluster remove n2"));
        Assert.DoesNotContain(added, Read("monitoring/prometheus.yml"));
        Assert.Equal(["n1"], VotersOf("n1"));

        await second.Stop();
        await only.Stop();
        Serve("n1");
        Assert.Equal("n1", (string?)(await WaitUntilWell())["leader"]);
        var elsewhere = $"cluster transfer n1 --nodes https://{first} --authority shop/authority.pem --key-file shop/admin.key";
        Assert.Equal("n1 leads.", await RunIn(Folder, elsewhere));
    }

    [Fact]
    public async Task The_key_of_the_folder_is_not_sent_to_another_address()
    {
        await Init($"n1={Address()}");
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var command = Run($"backup --from http://{other.LocalEndpoint}", code: 1);
        using (var connection = await other.AcceptSocketAsync(TestContext.Current.CancellationToken))
        {
            other.Stop();
            var request = new byte[4096];
            var text = Encoding.ASCII.GetString(request, 0, connection.Receive(request));
            Assert.EndsWith("\r\n\r\n", text);
            Assert.DoesNotContain("rr_", text);
        }

        await command;
    }

    private IEnumerable<string> VotersOf(string node) => SettingsOf(node)["Cluster"]!["Voters"]!.AsObject().Select(voter => voter.Key);

    private async Task RunTwice(string words)
    {
        await Run(words);
        await Run(words);
    }
}
