using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.LeaderRouting;

/// <summary>Queries in JSON that are sent to a follower.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class ForwardedQueryTests(WebClusterFixture fixture) : IClassFixture<WebClusterFixture>
{
    private const string Second = """{"where":{"n":2}}""";

    /// <summary>A follower forwards requests with this header, because clients would drop it after a redirect.</summary>
    private static readonly (string, string) Forwarded = ("Authorization", "Basic eDp5");

    private readonly string _books = $"/v1/books{Guid.NewGuid():N}";

    [Fact]
    public async Task A_follower_answers_a_read_itself_and_redirects_only_if_the_leader_is_required()
    {
        var follower = await FilledFollower();

        foreach (var route in (string[])["_find", "_summary"])
        {
            var local = (await follower.Post($"{_books}/{route}", Second, ("Idempotency-Key", "relay:1000000000000-a"))).Is(200);
            Assert.Equal((follower.Name, null), (local["Replica-Node"], local["Via"]));
            (await follower.Post($"{_books}/{route}?consistency=leader", Second)).Is(307);
        }
    }

    [Fact]
    public async Task A_forwarded_read_keeps_its_body()
    {
        var follower = await FilledFollower();

        var found = await follower.Post($"{_books}/_find?consistency=leader", Second, Forwarded);
        var large = await follower.Post($"{_books}/_find?consistency=leader", Second.PadRight(500_000), Forwarded);
        var counted = await follower.Post($"{_books}/_summary?consistency=leader", Second, Forwarded);

        Assert.Equal(("d2", "d2", "1"), (found.JoinItemField("id"), large.JoinItemField("id"), counted.JoinItemField("count")));
        Assert.All([found, large, counted], answer => Assert.NotNull(answer["Via"]));
    }

    [Fact]
    public async Task Forwarded_changes_and_previews_keep_their_bodies()
    {
        var follower = await FilledFollower();

        (await follower.Post($"{_books}/_patch", """{"where":{"n":3},"patch":{"n":4}}""", Forwarded)).Is(200);
        var at = (await follower.Post($"{_books}/_delete", """{"where":{"n":{"$lt":3}}}""", Forwarded)).Is(200)["Replica-At"];
        var preview = await follower.Post($"{_books}/_restore", $$"""{"where":{"n":2},"at":"{{at}}","preview":true}""", Forwarded);
        (await follower.Post($"{_books}/_restore", $$"""{"where":{"n":2},"at":"{{at}}"}""", Forwarded)).Is(200);

        Assert.Equal("d2", preview.JoinItemField("id"));
        Assert.Equal("""{"n":2},{"n":4}""", (await follower.Get($"{_books}?consistency=linearizable")).JoinItemField("document"));
    }

    private async Task<WebNode> FilledFollower()
    {
        var leader = await fixture.Cluster.Leader();
        for (var n = 1; n <= 3; n++)
        {
            (await leader.Put($"{_books}/d{n}", $$"""{"n":{{n}}}""")).Is(201);
        }

        return await fixture.Cluster.Follower();
    }
}
