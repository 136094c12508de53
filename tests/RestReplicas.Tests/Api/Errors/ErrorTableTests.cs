namespace RestReplicas.Tests.Api.Errors;

/// <summary>The rows of the error table that need a cluster in trouble.</summary>
[Collection(WebClusters.Name)]
public partial class ErrorTableTests
{
    [Fact]
    public async Task With_Forward_followers_forward_for_clients_that_cannot_reach_the_leader()
    {
        await using var cluster = await WebCluster.Start(3, ("Writes:OnFollower", "Forward"), ("Reads:CatchUp", "00:00:10"));
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());

        var put = (await follower.Put("/v1/books/x?acks=all&timeout=50000", "{\"n\":1}")).Is(201);

        Assert.Equal((leader.Name, "3/3", $"1.1 {follower.Name}"), (put["Replica-Node"], put["Replica-Acks"], put["Via"]));
        var asked = Stopwatch.StartNew();
        Assert.Equal("{\"n\":1}", (await follower.Get("/v1/books/x?consistency=leader")).Is(200).Text);
        Assert.InRange(asked.Elapsed.TotalSeconds, 0, 9.9); // a follower has nothing to catch up with
        Assert.Equal(follower.Name, (await follower.Get("/v1/books/x"))["Replica-Node"]);
        (await follower.Put("/v1/books/x?acks=most", "{}")).IsProblem(400, "invalid-request");
    }

    /// <summary>The leader's public URL leads to somebody who breaks off.</summary>
    [Fact]
    public async Task What_a_leader_has_broken_off_may_be_written_and_is_repeated_only_with_a_key()
    {
        using var listener = new TcpListener(IPAddress.Loopback, Ports.Free());
        listener.Start();
        var heads = new ConcurrentQueue<string>();
        var accepting = BreakOff(listener, heads);
        var url = $"http://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}";
        await using var cluster = await WebCluster.Start(3, ("Node:PublicUrl", url), ("Writes:OnFollower", "Forward"));
        var follower = await cluster.Follower();

        foreach (var target in (string[])["?acks=leader", "?timeout=3000"])
        {
            foreach (var answer in await Task.WhenAll(follower.Put("/v1/books/x" + target, "{}"), follower.Send("DELETE", "/v1/books/x" + target), follower.Post("/v1/books" + target, "{}")))
            {
                answer.IsProblem(504, "outcome-unknown", "unknown");
                Assert.Null(answer["Replica-Position"]);
            }
        }

        (await follower.Get("/v1/books/x?consistency=leader&timeout=500")).IsProblem(503, "no-leader");
        var writes = heads.Where(head => !head.StartsWith("GET", StringComparison.Ordinal)).ToLookup(head => Key().Match(head).Value);
        Assert.Equal(3, writes[""].Count()); // acks=leader takes none
        Assert.Equal(4, writes.Count);
        Assert.Contains(writes, attempts => attempts.Key.Length > 0 && attempts.Count() > 1); // a busy machine may have no time for a second one

        // Nobody listens there any more: nothing was sent, and nothing happened.
        listener.Stop();
        await accepting;
        (await follower.Put("/v1/books/x?timeout=300", "{}")).IsProblem(503, "no-leader");
    }

    [Fact]
    public async Task A_write_moves_on_to_the_next_leader_when_its_leader_is_replaced()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(60) };
        var follower = cluster.Nodes.First(node => node != leader);
        var gone = leader.Node.Status.Address;
        await cluster.Stop(leader.Name);
        await follower.Until(status => status.LeaderElsewhere != gone);

        using var answer = await http.PutAsync(
            new Uri(follower.Url + "/v1/books/x?timeout=50000"), WebNode.Json("{}"u8.ToArray()), TestContext.Current.CancellationToken);

        Assert.Equal(201, (int)answer.StatusCode);
        Assert.True(Position.TryParse(answer.Headers.GetValues("Replica-Position").Single(), out var position) && position.Term > new Term(1));
    }

    private static async Task BreakOff(TcpListener listener, ConcurrentQueue<string> heads)
    {
        try
        {
            while (true)
            {
                _ = Serve(await listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Nobody listens any more.
        }

        async Task Serve(TcpClient client)
        {
            using (client)
            {
                var buffer = new byte[4096];
                if (await client.GetStream().ReadAsync(buffer) is > 0 and var read)
                {
                    heads.Enqueue(Encoding.ASCII.GetString(buffer, 0, read));
                }
            }
        }
    }

    [GeneratedRegex("Idempotency-Key: relay:.+")]
    private static partial Regex Key();
}
