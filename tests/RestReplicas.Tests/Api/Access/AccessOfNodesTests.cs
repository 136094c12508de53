using RestReplicas.Api.Access;

namespace RestReplicas.Tests.Api.Access;

/// <summary>Pages of the nodes themselves, and what becomes of a page's request that only the leader can answer.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class AccessOfNodesTests : FolderTest
{
    private const string Transfer = "/cluster/transfer?to=n9"; // refused by whoever leads
    private const string Shop = "https://shop.example";

    /// <summary>Without a key, every page on loopback would be allowed.</summary>
    private static readonly (string, string)[] WithKey = [.. WebCluster.LongTimeouts, .. Keys.Setting("ops", "read,write,monitor,admin")];

    private static readonly (string, string) Key = Keys.Header("ops");

    [Fact]
    public async Task Admin_requests_are_allowed_from_the_origin_of_any_node_even_after_that_node_stops()
    {
        await using var cluster = await WebCluster.Start(3, [.. WithKey, ("Access:Origins:0", Shop)]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());

        var redirect = (await follower.Send("POST", Transfer, Key, ("Origin", follower.Url), ("Sec-Fetch-Site", "same-origin"))).Is(307);
        Assert.Equal(leader.Url + Transfer, redirect["Location"]);
        var refused = (await leader.Send("POST", Transfer, Key, ("Origin", follower.Url), ("Sec-Fetch-Site", "same-site"))).IsProblem(409, "refused");
        Assert.Equal(follower.Url, refused["Access-Control-Allow-Origin"]);
        (await leader.Send("POST", Transfer, Key, ("Origin", "http://127.0.0.1:1"))).IsProblem(403, "foreign-page");

        await Task.WhenAll(cluster.Nodes.Select(node => node.Services.GetRequiredService<AccessGate>().Poll(TestContext.Current.CancellationToken))); // as they do every second
        await cluster.Stop(leader.Name);
        await cluster.Leader();
        Assert.All(await Task.WhenAll(cluster.Nodes.Select(node => node.Send("POST", Transfer, Key, ("Origin", leader.Url)))), answer => answer.IsProblem(409, "refused"));
    }

    /// <summary>After a redirect from one foreign address to another, its browser would call it 'null'.</summary>
    [Fact]
    public async Task A_follower_forwards_requests_from_a_configured_origin_instead_of_redirecting_them()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, ("Access:Origins:0", Shop)]);
        var follower = await cluster.Follower();
        (string, string)[] page = [("Origin", Shop), ("Sec-Fetch-Site", "cross-site")];

        var written = (await follower.Put("/v1/books/edda", "{}", page)).Is(201);
        Assert.Equal((Shop, $"1.1 {follower.Name}"), (written["Access-Control-Allow-Origin"], written["Via"]));
        (await follower.Get("/v1/books/edda?consistency=leader", page)).Is(200);
        (await follower.Send("POST", Transfer, page)).IsProblem(409, "refused");
        (await follower.Put("/v1/books/edda", "{}")).Is(307); // a program
    }

    [Fact]
    public async Task With_keys_a_follower_redirects_cross_origin_writes_but_refuses_cross_origin_admin_requests()
    {
        await using var cluster = await WebCluster.Start(3, WithKey);
        var follower = await cluster.Follower();

        Assert.Equal("*", (await follower.Put("/v1/books/edda", "{}", Key, ("Origin", Shop))).Is(307)["Access-Control-Allow-Origin"]);
        (await follower.Send("POST", Transfer, ("Origin", Shop))).IsProblem(403, "foreign-page");
    }

    /// <summary>A tunnel, or another name of the machine: the leader knows only the public URLs.</summary>
    [Fact]
    public async Task Same_origin_admin_requests_are_allowed_when_the_node_is_addressed_by_an_alias_such_as_localhost()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var follower = await cluster.Follower();
        var alias = new UriBuilder(follower.Url) { Host = "localhost" }.Uri;

        (await follower.Send("POST", Transfer, ("Host", alias.Authority), ("Origin", alias.GetLeftPart(UriPartial.Authority)))).IsProblem(409, "refused");
    }

    [Theory]
    [InlineData("http://0.0.0.0:{0}")]
    [InlineData("http://127.0.0.1:{0};http://0.0.0.0:{1}")]
    public async Task A_node_without_API_keys_listens_beyond_loopback_only_if_anonymous_access_is_meant(string addresses)
    {
        var listen = ("Node:PublicListen", string.Format(CultureInfo.InvariantCulture, addresses, Ports.Free(), Ports.Free()));

        var refusal = await Assert.ThrowsAsync<StartupException>(() => WebNode.StartAlone(Folder, listen));
        Assert.True(refusal.Message.ContainsAll("Access:KeysFile", "Access:Anonymous"), refusal.Message);

        await using var node = await WebNode.StartAlone(Folder, listen, ("Access:Anonymous", "true"));
        Assert.True(node.Status.Leads);
    }
}
