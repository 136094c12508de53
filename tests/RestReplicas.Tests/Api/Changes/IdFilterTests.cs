namespace RestReplicas.Tests.Api.Changes;

public sealed class IdFilterTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private const int Tenants = 30;

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData(".id=a&.id=b", "more than once")]
    [InlineData(".id=a+b", "%2B")]
    [InlineData(".id[prefix]=", "no value")]
    [InlineData(".id[prefix]=%22%22", "1 to 128")]
    public async Task Impossible_values_are_refused(string filter, string advice) =>
        (await Node.Get($"/v1/_changes?{filter}")).IsProblem(400, "invalid-request").AssertDetailContains(advice);

    [Fact]
    public async Task A_page_has_only_the_matching_changes_and_advances_past_the_others()
    {
        var since = (await Node.Get("/v1/_changes")).Field("next");
        await PutAll(Node, "a", "ab", "b", "A");
        (await Node.Send("DELETE", "/v1/things/a")).Is(204);
        var last = await PutAll(Node, "b");

        var ofId = (await Node.Get($"/v1/_changes?since={since}&.id=%22a%22")).Is(200);
        var ofPrefix = (await Node.Get($"/v1/things/_changes?since={since}&.id[prefix]=a")).Is(200);

        Assert.Equal(["a", "a"], ofId.Json.GetProperty("events").EnumerateArray().SelectMany(IdsOf));
        Assert.Equal(["a", "ab", "a"], ofPrefix.Json.GetProperty("events").EnumerateArray().SelectMany(IdsOf));
        Assert.True(IndexOf(ofId.Field("next")) >= IndexOf(last));
        (await Node.Send("DELETE", "/v1/things?all=true")).Is(200);
        Assert.Equal("""["things"]""", (await Node.Get($"/v1/things/_changes?since={last}&.id=none")).Field("emptied"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Bookmarks_emptied_and_reset_pass_a_filter()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Changes:Heartbeat", "00:00:00.050"));
        await using var stream = await Subscription.Open(node, "/v1/things/_changes?.id=none");
        var other = await PutAll(node, "a");
        await Eventually.Holds(async () => IndexOf((await stream.Next("bookmark")).GetProperty("position").GetString()) >= IndexOf(other));

        (await node.Send("DELETE", "/v1/things?all=true")).Is(200);
        await Eventually.Holds(async () => (await stream.Next()).EventType == "emptied");

        await using var foreign = await Subscription.Open(node, "/v1/things/_changes?.id=none&since=900.1");
        Assert.Equal("reset", (await foreign.Next()).EventType);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Streams_with_different_prefixes_get_exactly_their_changes_through_a_change_of_the_leader()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Changes:TailBytes", "4096"));
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var random = new Random(GeneratedIds.Seed);
        var ids = Enumerable.Range(0, 600).Select(number => $"{random.Next(Tenants)}-{number}").ToList();
        ids.AddRange(Enumerable.Range(0, Tenants).Select(tenant => $"{tenant}-end"));
        await follower.CatchesUpWith(leader);
        var readers = Enumerable.Range(0, Tenants).Select(tenant => $"{tenant}-").ToDictionary(prefix => prefix, ReadToEnd);

        foreach (var (number, batch) in ids.Chunk(5).Index())
        {
            await PutAll(leader, batch);
            if (number == 60)
            {
                await cluster.Stop(leader.Name);
                leader = await cluster.Leader();
            }
        }

        foreach (var (prefix, reading) in readers)
        {
            Assert.Equal(ids.Where(id => id.StartsWith(prefix, StringComparison.Ordinal)), await reading);
        }

        async Task<List<string>> ReadToEnd(string prefix)
        {
            await using var stream = await Subscription.Open(follower, $"/v1/things/_changes?since=0&.id[prefix]={prefix}");
            var seen = new List<string>();
            while (!seen.Contains($"{prefix}end"))
            {
                seen.AddRange(IdsOf(await stream.NextChange()));
            }

            return seen;
        }
    }

    private static long IndexOf(string? position) => long.Parse(position!.Split('.')[1], CultureInfo.InvariantCulture);

    private static IEnumerable<string> IdsOf(JsonElement change) =>
        change.GetProperty("changes").EnumerateArray().Select(each => each.GetProperty("id").GetString()!);

    private static async Task<string?> PutAll(WebNode node, params string[] ids)
    {
        var operations = ids.Select(id => new { op = "put", collection = "things", id, document = new { } });
        return (await node.Post("/v1/_batch", JsonSerializer.Serialize(new { operations }))).Is(200).Field("position");
    }
}
