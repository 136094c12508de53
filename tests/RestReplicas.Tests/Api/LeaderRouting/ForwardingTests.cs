using Microsoft.AspNetCore.Http;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Common;

namespace RestReplicas.Tests.Api.LeaderRouting;

/// <summary>Followers that forward, before leaders that end, freeze, or do not lead any more.</summary>
[Collection(WebClusters.Name)]
public sealed class ForwardingTests(ForwardingTests.TrustedProxyCluster fixture) : IClassFixture<ForwardingTests.TrustedProxyCluster>
{
    private const int Writers = 20;
    private const int AppendsOfEach = 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly (string, string)[] Forwards = [("Writes:OnFollower", "Forward"), ("Writes:TimeLimit", "00:00:50"), ("Reads:TimeLimit", "00:00:50")];

    [Fact, Tier(Tier.Full)]
    public async Task A_forwarded_write_with_an_idempotency_key_survives_a_failover_and_is_applied_once()
    {
        await using var cluster = await WebCluster.Start(3, [WebNode.ReplacesSlowLeader, .. Forwards]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        (await leader.Put("/v1/arrays/x?acks=all", """{"items":[]}""")).Is(201);
        var done = 0;

        var appends = Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            for (var i = 0; i < AppendsOfEach; i++)
            {
                var patch = $$"""[{"op":"add","path":"/items/-","value":"{{writer}}-{{i}}"}]""";
                (await follower.Patch("/v1/arrays/x", patch, ("Idempotency-Key", $"{writer}-{i}"))).Is(200);
                (await follower.Get("/v1/arrays/x?consistency=leader")).Is(200);
                Interlocked.Increment(ref done);
            }
        })).ToList();
        await Eventually.Holds(() => done > Writers);
        await cluster.Kill(leader.Name);
        await Task.WhenAll(appends);

        var items = (await follower.Get("/v1/arrays/x?consistency=linearizable")).Is(200).Json.GetProperty("items").EnumerateArray().Select(i => i.GetString()).ToList();
        Assert.Equal((Writers * AppendsOfEach, Writers * AppendsOfEach), (items.Count, items.Distinct().Count()));
    }

    /// <summary>The leader dies while it waits for the third node, which is behind then. So only the follower that has the client's request can succeed it.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_write_without_an_idempotency_key_is_applied_once_if_its_forwarding_follower_becomes_leader()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, .. Forwards]);
        var leader = await cluster.Leader();
        var (first, follower, third) = (leader.Name, cluster.Nodes.First(node => node != leader), cluster.Nodes.Last(node => node != leader).Name);
        (await leader.Put("/v1/arrays/x?acks=all", """{"items":[]}""")).Is(201);
        await cluster.Stop(third);

        var append = follower.Patch("/v1/arrays/x?acks=all", """[{"op":"add","path":"/items/-","value":1}]""");
        await Eventually.Holds(async () => await CountItems("local") == 1);
        await cluster.Kill(first);
        await cluster.Start(third);
        await cluster.Leader();
        await cluster.Start(first);

        (await append).Is(200);
        Assert.Equal((true, 1), (follower.Node.Status.Leads, await CountItems("linearizable")));

        async Task<int> CountItems(string consistency) => (await follower.Get($"/v1/arrays/x?consistency={consistency}")).Is(200).Json.GetProperty("items").GetArrayLength();
    }

    /// <summary>The other node is nobody's leader, and says nothing, like one that is frozen.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_request_forwarded_to_a_replaced_leader_is_retried_only_if_a_retry_is_safe()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        var address = new NodeAddress($"http://{frozen.LocalEndpoint}", "http://127.0.0.1:1");

        Assert.Equal((false, true, 200), await Send(address, "PUT", Patience));
        Assert.Equal((false, false, 200), await Send(address, "GET", Patience));
        Assert.Equal((true, true, 504), await Send(address, "PUT", TimeSpan.FromMilliseconds(50), "?acks=leader")); // takes no key
        Assert.Equal((true, true, 504), await Send(address, "POST", TimeSpan.FromMilliseconds(50), path: "/cluster/transfer")); // or leadership is handed over twice

        // Where nobody listens, nothing happened: this time.
        address = new("http://127.0.0.1:1", "http://127.0.0.1:1");
        Assert.Equal((false, false, 200), await Send(address, "PUT", Patience, "?acks=leader"));
        Assert.Equal((false, true, 200), await Send(address, "PUT", Patience, "?acks=leader", mayHaveWritten: true));
    }

    /// <summary>A refusal says nothing of an earlier attempt. What is in the log is the outcome of that one, too. An error that no node has sent says nothing at all.</summary>
    [Theory]
    [InlineData("503 X\r\nReplica-Node: n1", false, false, false, 200)]
    [InlineData("503 X\r\nReplica-Position: 1.1", true, false, true, 200)]
    [InlineData("429 X", false, true, false, 429)]
    [InlineData("429 X", true, false, true, 200)]
    [InlineData("504 X\r\nReplica-Node: n1\r\nReplica-Position: 1.1", true, true, true, 504)]
    [InlineData("412 X\r\nReplica-Position: 1.1", true, true, true, 412)]
    [InlineData("500 X\r\nReplica-Node: n1", false, true, false, 500)]
    [InlineData("500 X", false, true, true, 504)]
    [InlineData("502 X\r\nReplica-Node: n1", false, true, true, 504)]
    public async Task A_follower_relays_the_leaders_error_unless_an_earlier_attempt_of_the_write_may_have_been_applied(
        string response, bool mayHaveWritten, bool isAnswered, bool mayHaveWrittenThen, int status)
    {
        using var leader = new TcpListener(IPAddress.Loopback, 0);
        leader.Start();
        var sent = Send(new($"http://{leader.LocalEndpoint}", "http://127.0.0.1:1"), "PUT", Patience, "?acks=leader", mayHaveWritten: mayHaveWritten);
        using var connection = await leader.AcceptTcpClientAsync(Cancelled).AsTask().WaitAsync(Patience, Cancelled);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {response}\r\nContent-Length: 0\r\n\r\n"), Cancelled);

        Assert.Equal((isAnswered, mayHaveWrittenThen, status), await sent);
    }

    /// <summary>Clients keep an X-Api-Key across a redirect, and would send it in the clear.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task An_https_request_is_forwarded_instead_of_redirected_to_an_http_leader()
    {
        var follower = await fixture.Cluster.Follower();

        (await follower.Put("/v1/secure/x", "{}")).Is(307);
        var forwarded = (await follower.Put("/v1/secure/x", "{}", ("X-Forwarded-Proto", "https"), ("X-Forwarded-For", "192.0.2.7"))).Is(201);
        Assert.Equal($"1.1 {follower.Name}", forwarded["Via"]);

        await using var secure = await WebCluster.Start(1, ("Node:PublicUrl", "https://db.example"), ("Access:Proxies:0", "127.0.0.1"));
        var learner = await secure.Start("n2");
        await learner.Until(status => status.LeaderElsewhere is not null);
        var redirected = (await learner.Put("/v1/secure/x", "{}", ("X-Forwarded-Proto", "https"), ("X-Forwarded-For", "192.0.2.7"))).Is(307);
        Assert.Equal("https://db.example/v1/secure/x", redirected["Location"]);
    }

    [Theory]
    [InlineData("n2", true)]
    [InlineData("n4", true)] // by the settings: its vote is not known here yet
    [InlineData("n5", false)]
    public void Clients_are_redirected_only_to_a_leader_that_is_a_known_or_configured_voter(string leader, bool isMember)
    {
        Assert.Equal(isMember, RedirectPolicy.IsMember(Views.Following(1, 1) with { Leader = new(leader) }, [new("n4")]));
    }

    [Theory]
    [InlineData("https://db.example", true)]
    [InlineData("http://db.example", false)]
    public void An_https_client_is_redirected_only_if_the_leaders_public_URL_is_https(string url, bool isRedirected)
    {
        var known = fixture.Cluster.Nodes.First().Status;
        var view = Views.Following(1, 1) with { Leader = new("n2"), LeaderHeard = true, LeaderAddress = known.Address with { PublicUrl = url } };
        var request = new DefaultHttpContext { Request = { IsHttps = true } }.Request;

        var redirect = new RedirectPolicy(new(), new(), new(new() { PublicUrl = known.Address.PublicUrl }));

        Assert.Equal(isRedirected, redirect.Allows(request, known with { View = view }));
    }

    /// <summary>By the leader itself, and by a follower that has its answer from the leader.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task Location_Link_and_cookie_paths_include_X_Forwarded_Prefix()
    {
        foreach (var node in fixture.Cluster.Nodes)
        {
            var made = (await node.Post("/v1/under", "{}", ("X-Forwarded-Prefix", "/db"), ("X-Forwarded-For", "192.0.2.7"), ("Authorization", "x"))).Is(201);
            Assert.StartsWith("/db/v1/under/", made["Location"], StringComparison.Ordinal);
            Assert.Contains("path=/db/v1;", made["Set-Cookie"], StringComparison.Ordinal);
        }

        var page = (await (await fixture.Cluster.Leader()).Get("/v1/under?limit=1", ("X-Forwarded-Prefix", "/db"), ("X-Forwarded-For", "192.0.2.7"))).Is(200);
        Assert.StartsWith("</db/v1/under?", page["Link"], StringComparison.Ordinal);
    }

    private async Task<(bool IsAnswered, bool MayHaveWritten, int Status)> Send(
        NodeAddress leader, string method, TimeSpan limit, string query = "", string path = "/v1/books/x", bool mayHaveWritten = false)
    {
        var services = (await fixture.Cluster.Follower()).Services;
        var context = new DefaultHttpContext
        {
            Request = { Method = method, Path = path, QueryString = new(query), Headers = { ["Idempotency-Key"] = path == "/v1/books/x" ? default : "k" } },
            RequestServices = services,
        };

        var attempts = new Attempts(Deadline.After(limit)) { MayHaveWritten = mayHaveWritten };
        var isAnswered = await services.GetRequiredService<LeaderRouter>().Send(context, leader.PublicUrl + path, leader, attempts).WaitAsync(Patience, Cancelled);
        return (isAnswered, attempts.MayHaveWritten, context.Response.StatusCode);
    }

    /// <summary>Nodes that redirect, and trust a proxy on this machine.</summary>
    public sealed class TrustedProxyCluster : IAsyncLifetime
    {
        internal WebCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Access:Proxies:0", "127.0.0.1"), ("Sessions:Cookie", "true"));

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
