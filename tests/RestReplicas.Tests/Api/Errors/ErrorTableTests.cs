namespace RestReplicas.Tests.Api.Errors;

/// <summary>The rows of the error table that need a cluster in trouble.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public partial class ErrorTableTests
{
    [Fact]
    public async Task With_OnFollower_Forward_a_follower_forwards_writes_and_leader_reads()
    {
        await using var cluster = await WebCluster.Start(3, ("Writes:OnFollower", "Forward"));
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());

        var put = (await follower.Put("/v1/books/x?acks=all&timeout=50000", "{\"n\":1}")).Is(201);

        Assert.Equal((leader.Name, "3/3", $"1.1 {follower.Name}"), (put["Replica-Node"], put["Replica-Acks"], put["Via"]));

        // A follower has nothing to catch up with for such a read. If it waited, the read would run out of time.
        follower.Services.GetRequiredService<ReadOptions>().CatchUp = TimeSpan.FromHours(1);
        Assert.Equal("{\"n\":1}", (await follower.Get("/v1/books/x?consistency=leader&timeout=50000")).Is(200).Text);
        Assert.Equal(follower.Name, (await follower.Get("/v1/books/x"))["Replica-Node"]);
        (await follower.Put("/v1/books/x?acks=most", "{}")).IsProblem(400, "invalid-request");
    }

    /// <summary>The leader's public URL leads to somebody who breaks off.</summary>
    [Fact]
    public async Task A_forwarded_write_whose_connection_breaks_gets_504_and_is_retried_only_with_an_idempotency_key()
    {
        await using var leader = new BreakingServer();
        await using var cluster = await WebCluster.Start(3, ("Node:PublicUrl", leader.Url), ("Writes:OnFollower", "Forward"));
        var follower = await cluster.Follower();

        // acks=leader takes no key, so each write is sent once.
        Assert.All(await WriteThree(follower, "?acks=leader"), AssertUnknown);
        Assert.Equal(["", "", ""], leader.Heads.Select(KeyOf));

        // Each other write has a key of its own, and is repeated until its time is over. The time grows until it was enough for that.
        var timeout = 250;
        await Eventually.Holds(
            async () =>
            {
                timeout = Math.Min(timeout * 2, 60_000);
                var query = $"?timeout={timeout}";
                var answers = await WriteThree(follower, query);
                var heads = leader.Heads.Where(head => head.Contains(query + " ", StringComparison.Ordinal));
                var attempts = heads.CountBy(KeyOf).ToDictionary();
                Assert.DoesNotContain("", attempts.Keys);
                Assert.InRange(attempts.Count, 0, 3);
                if (attempts.Values.Count(count => count > 1) < 3)
                {
                    return false;
                }

                Assert.All(answers, AssertUnknown);
                return true;
            });

        (await follower.Get("/v1/books/x?consistency=leader&timeout=500")).IsProblem(503, "no-leader");

        // Nobody listens there any more: nothing was sent, and nothing happened.
        await leader.Stop();
        (await follower.Put("/v1/books/x?timeout=300", "{}")).IsProblem(503, "no-leader");
    }

    [Fact]
    public async Task A_write_sent_to_a_follower_reaches_the_new_leader_after_the_old_leader_stops()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.ReplacesSlowLeader);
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

    private static Task<TestResponse[]> WriteThree(WebNode node, string query) => Task.WhenAll(
        node.Put("/v1/books/x" + query, "{}"), node.Send("DELETE", "/v1/books/x" + query), node.Post("/v1/books" + query, "{}"));

    private static void AssertUnknown(TestResponse answer)
    {
        answer.IsProblem(504, "outcome-unknown", "unknown");
        Assert.Null(answer["Replica-Position"]);
    }

    private static string KeyOf(string head) => Key().Match(head).Value;

    [GeneratedRegex("Idempotency-Key: relay:.+")]
    private static partial Regex Key();

    /// <summary>Reads the beginning of each request, and closes its connection.</summary>
    private sealed class BreakingServer : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, Ports.Free());
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _accepting;

        public BreakingServer()
        {
            _listener.Start();
            Url = $"http://{_listener.LocalEndpoint}";
            _accepting = Accept();
        }

        public string Url { get; }

        public ConcurrentQueue<string> Heads { get; } = [];

        /// <summary>Also closes connections that a client has opened and not used yet. A write could still be sent over them.</summary>
        public async Task Stop()
        {
            await _stop.CancelAsync();
            await _accepting;
            _listener.Dispose();
        }

        public async ValueTask DisposeAsync()
        {
            await Stop();
            _stop.Dispose();
        }

        private async Task Accept()
        {
            var serving = new List<Task>();
            try
            {
                while (true)
                {
                    serving.Add(Serve(await _listener.AcceptTcpClientAsync(_stop.Token)));
                }
            }
            catch (OperationCanceledException)
            {
                await Task.WhenAll(serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        private async Task Serve(TcpClient client)
        {
            using (client)
            {
                var buffer = new byte[4096];
                if (await client.GetStream().ReadAsync(buffer, _stop.Token) is > 0 and var read)
                {
                    Heads.Enqueue(Encoding.ASCII.GetString(buffer, 0, read));
                }
            }
        }
    }
}
