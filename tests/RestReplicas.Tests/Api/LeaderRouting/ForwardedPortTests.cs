using Microsoft.AspNetCore.Http;
using RestReplicas.Api.LeaderRouting;

namespace RestReplicas.Tests.Api.LeaderRouting;

/// <summary>Beyond a tunnel, a loopback URL means the client's own machine.</summary>
[Collection(WebClusters.Name)]
public sealed class ForwardedPortTests
{
    private const string Leader = "http://127.0.0.1:8081";

    private static readonly (string, string) Tunnel = ("Host", "localhost:7");

    /// <summary>The node's public URL has the port 8082, and the request arrives on the port 5000.</summary>
    [Theory]
    [InlineData("http://127.0.0.1:5000", "localhost:7000", Leader, true)]
    [InlineData("http://localhost:5000;http://[::1]:5000", "[::1]:7000", "http://localhost:8081", true)]
    [InlineData("http://127.0.0.1:5000", "localhost", Leader, true)] // a tunnel on port 80
    [InlineData("http://127.0.0.1:5000", "localhost:5000", Leader, false)]
    [InlineData("http://127.0.0.1:5000", "localhost:8082", Leader, false)]
    [InlineData("http://127.0.0.1:5000", "", Leader, false)]
    [InlineData("http://127.0.0.1:5000", "localhost:7000", "http://10.0.0.1:8081", false)]
    [InlineData("http://0.0.0.0:5000", "localhost:7000", Leader, false)] // Docker's port mapping
    [InlineData("http://127.0.0.1:5000;http://10.0.0.2:5000", "localhost:7000", Leader, false)]
    public void A_loopback_URL_misleads_only_a_client_that_asks_a_loopback_listener_under_another_port(
        string listen, string host, string url, bool misleads)
    {
        var ports = new ForwardedPorts(new() { PublicUrl = "http://127.0.0.1:8082", PublicListen = listen });
        var context = new DefaultHttpContext { Connection = { LocalPort = 5000 }, Request = { Host = new(host) } };

        Assert.Equal(misleads, ports.WouldMislead(context.Request, url));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_request_through_a_forwarded_port_is_forwarded_and_learns_no_other_address()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var follower = await cluster.Follower();

        (await follower.Put("/v1/books/a", "{}")).Is(307);
        Assert.Equal($"1.1 {follower.Name}", (await follower.Put("/v1/books/a", "{}", Tunnel)).Is(201)["Via"]);
        (await follower.Get("/v1/books/a?consistency=leader")).Is(307);
        Assert.Equal($"1.1 {follower.Name}", (await follower.Get("/v1/books/a?consistency=leader", Tunnel)).Is(200)["Via"]);
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal(["/"], Servers(await node.Get("/swagger/v1/servers.json", Tunnel)));
            Assert.Equal(4, Servers(await node.Get("/swagger/v1/servers.json")).Count);
        }

        Assert.Equal(["/"], Servers(await follower.Get("/swagger/v1/swagger.json", Tunnel)));
    }

    private static List<string?> Servers(TestResponse response) =>
        [.. response.Is(200).Json.GetProperty("servers").EnumerateArray().Select(server => server.GetProperty("url").GetString())];
}
