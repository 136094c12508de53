using Microsoft.Extensions.Primitives;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Api.Peers;

/// <summary>What a node does for its peers more than once.</summary>
[Tier(Tier.Full)]
public sealed class PeerNodeTests : FolderTest
{
    private static readonly NodeName Leader = new("n2");
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Heartbeats are ten seconds apart here: without that look, it would be 25 until they are missed.</summary>
    [Fact]
    public async Task A_follower_probes_the_leaders_port_each_time_the_leaders_connection_closes()
    {
        await using var node = await WebNode.Start(
            "n1", Folder, WebNode.Voters(3),
            ("Replication:Heartbeat", "00:00:10"), ("Replication:QuorumTimeout", "00:00:40"), ("Replication:ElectionSilence", "00:00:50"), ("Lease:Ttl", "00:01:00"));
        await node.Services.GetRequiredService<PortMonitor>().StopAsync(Cancelled); // it connects to the same port every second
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        var heartbeat = (AppendRequest)Messages.Requests["heartbeat"] with
        {
            Header = Messages.Header with { From = Leader },
            Leader = new("http://127.0.0.1:1", $"http://{port.LocalEndpoint}"),
        };
        for (var round = 0; round < 3; round++)
        {
            using (var connection = new HttpClient())
            using (var request = new HttpRequestMessage(HttpMethod.Post, new Uri(new(node.Status.Address.PeerUrl), PeerRoutes.Append)))
            {
                request.Content = new ReadOnlyMemoryContent(WireFormat.Encode(heartbeat));
                request.Headers.Add("Replica-Level", $"{ClusterLevel.OldestServed}");
                new PeerSecret((string?)null).Show(request);
                using var answer = await connection.SendAsync(request, Cancelled);
                Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
                await node.Until(status => status.View.LeaderHeard);
                Assert.False(port.Pending());
            }

            using var looked = await port.AcceptTcpClientAsync(Cancelled).AsTask().WaitAsync(Eventually.Limit, Cancelled);
            Assert.True(node.Status.View.LeaderHeard);
        }
    }

    [Fact]
    public async Task A_follower_that_cannot_save_an_append_does_not_acknowledge_it_and_reports_the_error()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(2), ("Storage:MaxDatabaseBytes", "200000"), ("Storage:Reserve", "0"));
        var configuration = new ClusterConfiguration(Messages.Cluster, [new(new("n1"), node.Status.Disk), new(Leader, Messages.Disk)]);
        Entry[] entries =
        [
            Entry.Create(new(new(5), 1), EntryKind.Configuration, 1, configuration.Encode()),
            Entry.Create(new(new(5), 2), EntryKind.Command, 1, new byte[1_000_000]),
        ];
        var append = new AppendRequest(Messages.Header with { From = Leader }, Messages.Address, Position.Zero, entries, 0, null, null);

        Assert.Null(await node.Node.HandlePeerRequest(append, Cancelled).WaitAsync(Limit, Cancelled));

        await node.Until(status => status.LastError.ContainsAll("save"));
    }

    [Fact]
    public void The_cluster_secret_header_matches_only_if_it_has_exactly_one_value()
    {
        var secret = new PeerSecret("a secret of this cluster");
        using var request = new HttpRequestMessage();
        secret.Show(request);
        var shown = Assert.Single(request.Headers.GetValues(PeerSecret.Header));
        Assert.True(secret.Matches(shown));
        Assert.False(secret.Matches(new StringValues([shown, "a guess"])));
        Assert.False(secret.Matches(StringValues.Empty));
    }
}
