namespace RestReplicas.Tests.Api.LeaderRouting;

/// <summary>
/// What a follower judges is what its leader does. Odd paths are sent as they are, which no ordinary client does, and what happened is the
/// same as if the leader had been asked.
/// </summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class TargetTests(ForwardingTests.TrustedProxyCluster fixture) : IClassFixture<ForwardingTests.TrustedProxyCluster>
{
    private const int Targets = 300;

    private static readonly string[] Parts =
    [
        "/", "//", "\\", "..", ".", "/../", "\\..\\", "/./", "%2e%2e", "%2E", "%2f", "%5c", "%25", "%252e%252e", "%41", "%2541", "%", "%zz", "%00", "%C3%A9", "~", "+", ":", ";x=1",
        "v1", "books", "edda", "cluster", "backup", "_positions", "_indexes", "99.999", "health", "peer",
    ];

    private static readonly string[] Worst =
    [
        @"/v1/_positions/99.999/x\..\..\..\..\cluster\backup\z/..", @"/v1/_positions/99.999/x\..\..\..\..\cluster\backup", @"/v1/a\..\..\cluster\b/../voters/n2",
        @"/v1/a/..\..\cluster\voters\n2", "/v1/books/%2e%2e%2f%2e%2e%2fcluster%2fvoters%2fn2", "/v1/books/a%252Fb", "/v1/books/%2541", "/v1/books/..%5c..%5ccluster", "/v1/a?#/../cluster",
    ];

    [Theory]
    [InlineData("GET")]
    [InlineData("PUT")]
    [InlineData("DELETE")]
    public async Task A_request_with_an_unusual_path_has_the_same_effect_through_a_follower_as_on_the_leader(string method)
    {
        var (leader, follower) = (await fixture.Cluster.Leader(), await fixture.Cluster.Follower());
        await follower.CatchesUpWith(leader);
        var seed = int.Parse(Environment.GetEnvironmentVariable("SEED") ?? "7", System.Globalization.CultureInfo.InvariantCulture);
        var random = new Random(seed);
        var targets = Enumerable.Range(0, Targets).Select(_ => "/v1/" + string.Concat(Enumerable.Range(0, random.Next(1, 7)).Select(_ => Parts[random.Next(Parts.Length)])));
        foreach (var target in Worst.Concat(targets))
        {
            var there = await Ask(leader, method, target);
            var forwarded = await Ask(follower, method, target, ("Authorization", "x"));
            Assert.True(there == forwarded, $"{method} {target} (SEED={seed}): the leader {there}, through a follower {forwarded}");
            if (await Send(follower, method, target) is { Status: 307 } redirect)
            {
                var location = new Uri(redirect["Location"]!).PathAndQuery;
                var redirected = await Ask(leader, method, location);
                Assert.True(there == redirected, $"{method} {target} (SEED={seed}): the leader {there}, redirected to {location} {redirected}");
            }
        }

        Assert.Equal(3, leader.Node.Status.View.Configuration!.Voters.Count);
    }

    /// <summary>Returns the kind of the response, and which documents changed.</summary>
    private async Task<string> Ask(WebNode node, string method, string target, params (string Name, string Value)[] headers)
    {
        var leader = await fixture.Cluster.Leader();
        if (method == "DELETE")
        {
            await Send(leader, "PUT", target); // so that there is something to delete
        }

        var before = leader.Node.Status.Applied;
        var answer = await Send(node, method, target, headers);
        var type = answer["Content-Type"];
        var problem = type == "application/problem+json; charset=utf-8" ? answer.Field("type") : null;
        var changes = (await leader.Get($"/v1/_changes?since={before}")).Is(200).Json.GetProperty("events").EnumerateArray()
            .SelectMany(e => e.GetProperty("changes").EnumerateArray()).Select(change => $"{change.GetProperty("collection")} {change.GetProperty("id")}");
        return $"{(answer.Status is >= 200 and < 300 ? 200 : answer.Status)} {type} {problem} [{string.Join(", ", changes)}]";
    }

    private static Task<TestResponse> Send(WebNode node, string method, string target, params (string Name, string Value)[] headers) =>
        node.SendRaw(method, target, method == "PUT" ? WebNode.Content("{}") : null, headers);
}
