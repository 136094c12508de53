using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>The tool reaches one port of a cluster. The cluster's own URLs lead nowhere, or into another cluster.</summary>
[Tier(Tier.Full)]
public sealed class TunnelTests : ClusterTest
{
    [Fact]
    public async Task A_client_sends_everything_through_the_forwarded_port_also_across_a_failover()
    {
        var cluster = await StartCluster(new() { RedisServers = 0 });
        var leader = await cluster.Leader();
        var follower = (await cluster.Followers())[0];
        var tunnel = new Uri($"http://127.0.0.1:{Ports.Free()}");
        using var relay = new PortRelay(tunnel.Port, new Uri(follower.Url).Port);
        var recorder = new PortRecorder();
        using var http = new HttpClient(recorder);
        using var store = new Client.ReplicaStore(new() { Nodes = tunnel.AbsoluteUri, Timeout = Eventually.Limit }, http);
        var books = store.Collection<JsonObject>("books");

        await books.PutAsync("before", [], cancellationToken: Cancelled);
        await Eventually.Holds(() => recorder.HasListedServers);
        await leader.Kill();
        await books.PutAsync("after", [], cancellationToken: Cancelled);
        relay.Close();
        await follower.Kill();
        using var brief = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => books.PutAsync("none", [], cancellationToken: brief.Token));

        Assert.Equal([tunnel.Port], recorder.Ports.Distinct());
    }

    [Fact]
    public async Task The_tool_neither_reads_nor_compacts_another_cluster_at_a_nodes_URL()
    {
        var other = await StartCluster(new() { Replicas = 1, RedisServers = 0 });
        using var api = new ClusterApi([new Uri(other.Nodes[0].Url)], new(null, null));
        var ofOther = await api.Read(Cancelled);
        var ofFollower = ofOther with { Node = "n2" };

        Assert.Equal("n1", (await api.PreferLeader(ofFollower, Cancelled)).Node);
        Assert.Equal("n2", (await api.PreferLeader(ofFollower with { Cluster = $"{Guid.NewGuid():N}" }, Cancelled)).Node);

        using var tunnelled = new ClusterApi([new Uri($"http://127.0.0.1:{Ports.Free()}")], new(null, null));
        var far = ofOther.Own with { Cluster = $"{Guid.NewGuid():N}" };
        var refusal = await Assert.ThrowsAsync<UserErrorException>(() => tunnelled.Compact(far, mayPause: true, Cancelled));
        Assert.True(refusal.Message.ContainsAll("another cluster", "--nodes"), refusal.Message);
    }

    [Fact]
    public async Task An_import_says_that_the_leaders_URL_cannot_be_reached_and_finishes_once_it_can()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0 });
        var leader = new Uri($"http://127.0.0.1:{Ports.Free()}");
        await using var follower = new WebServer(async context =>
        {
            var isStatus = context.Request.Url!.AbsolutePath == "/cluster";
            context.Response.StatusCode = isStatus ? 200 : 307;
            context.Response.RedirectLocation = new Uri(leader, context.Request.Url.PathAndQuery).AbsoluteUri;
            await context.Response.OutputStream.WriteAsync("""{"node":"n2","cluster":null}"""u8.ToArray());
        });
        var file = Path.Combine(Folder, "items.csv");
        await File.WriteAllTextAsync(file, "sku,name\na1,Tea\na2,Mug\n", Cancelled);
        string[] command = [Programs.Local, "import", file, "--to", follower.Url, "--collection", "items", "--id", "sku"];

        await using var import = new ChildProcess(Programs.DotNet, command);
        await import.WaitForLine("Writes:OnFollower");
        using var relay = new PortRelay(leader.Port, new Uri(cluster.Nodes[0].Url).Port);

        Assert.Equal(0, await import.WaitForExit());
        Assert.Single(import.Output, line => line.ContainsAll(follower.Url, $"Nobody listens at http://{leader.Authority}"));
        Assert.Equal(2, (await cluster.Nodes[0].Http.Get("/v1/items")).Json.GetProperty("items").GetArrayLength());
    }

    private sealed class PortRecorder() : DelegatingHandler(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false })
    {
        public ConcurrentQueue<int> Ports { get; } = [];

        public bool HasListedServers { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Ports.Enqueue(request.RequestUri!.Port);
            var response = await base.SendAsync(request, cancellationToken);
            HasListedServers |= request.RequestUri.Segments[^1] == "servers.json";
            return response;
        }
    }
}
