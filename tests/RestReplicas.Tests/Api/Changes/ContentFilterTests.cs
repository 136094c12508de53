using static RestReplicas.Tests.Api.Changes.FeedRequests;

namespace RestReplicas.Tests.Api.Changes;

public sealed class ContentFilterTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private const string Open = """{"status":"open"}""";
    private const string Paid = """{"status":"paid"}""";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("url", "status=paid")]
    [InlineData("packed", ".filters=status%5Bne%5D%3Dopen")]
    [InlineData("json", ".where=%7B%22status%22:%22paid%22%7D")]
    [InlineData("pattern", ".where=%7B%22status%22:%7B%22$regex%22:%22%5Ep%5Ba-z%5D%2Bd$%22%7D%7D")]
    [InlineData("both", "status[exists]=true&.where=%7B%22status%22:%22paid%22%7D")]
    public async Task A_change_is_delivered_if_its_document_matched_before_or_after(string collection, string filter)
    {
        var since = await Node.Write(collection, ("first", Open));
        await Node.Write(collection, ("a", Open), ("b", Paid), ("c", Open));
        await Node.Write(collection, ("a", Paid), ("b", Paid), ("c", Open));
        await Node.Write(collection, ("a", Open), ("b", null), ("c", null));

        string[] expected =
            ["created b false>true", "replaced a false>true", "replaced b true>true", "replaced a true>false", "deleted b true>false"];
        Assert.Equal(expected, await Node.ReadChanges($"/v1/{collection}/_changes?{filter}&limit=1", since));
        Assert.Equal(expected, await Node.ReadChanges($"/v1/_changes?{filter}", since));
    }

    [Theory]
    [InlineData("sinse=1.1", "sinse", "Did you mean 'since'?")]
    [InlineData("Limit=1", "Limit", "Did you mean 'limit'?")]
    [InlineData("where=x", "where", "'.where'")]
    [InlineData("_=1736461", "_", "caching")]
    [InlineData("includePrevious=true", "includePrevious", "include=document,previous")]
    [InlineData("previous.status=paid", "previous.status", "Name the field alone")]
    [InlineData("kind=deleted", "kind", "kind[eq]=deleted")]
    [InlineData("sort=name", "sort", "not taken here")]
    [InlineData("include=previous,", "include", "document,previous")]
    [InlineData("status[is]=paid", "status[is]", "eq")]
    [InlineData("status=", "status", "no value")]
    [InlineData(".valid=false", ".valid", "schema")]
    [InlineData(".where=paid", ".where", "JSON object")]
    [InlineData(".where=null", ".where", "JSON object")]
    [InlineData(".where=%7B%22n%22:%7B%22$is%22:1%7D%7D", ".where", "$is")]
    public async Task A_mistaken_parameter_is_refused_with_advice(string query, string parameter, string advice)
    {
        var problem = (await Node.Get($"/v1/_changes?{query}")).IsProblem(400, "invalid-request");

        Assert.Equal(parameter, problem.Field("parameter"));
        problem.AssertDetailContains(advice);
    }

    [Fact]
    public async Task Times_and_metadata_are_compared_as_in_a_list()
    {
        var since = await Node.Write("times", ("a", """{"at":"2026-01-01T10:00:00+02:00"}"""));
        await Node.Write("times", ("a", """{"at":"2026-01-01T08:30:00-01:00"}"""));

        Assert.Equal(["replaced a false>true"], await Node.ReadChanges("/v1/times/_changes?at[gte]=2026-01-01T09:00:00Z", since));
        Assert.Equal(["replaced a true>false"], await Node.ReadChanges($"/v1/times/_changes?.version={since}", since));
    }

    [Fact]
    public async Task A_long_poll_waits_for_a_match_and_advances_past_the_other_changes()
    {
        var since = await Node.Write("polled", ("a", Open));
        var other = await Node.Write("polled", ("b", Open));
        var empty = (await Node.Get($"/v1/polled/_changes?since={since}&status=paid&wait=10")).Is(200);
        Assert.Equal("[]", empty.Field("events"));
        Assert.True(Position.Parse(empty.Field("next")!).Index >= Position.Parse(other).Index);

        var waiting = Node.Get($"/v1/polled/_changes?since={since}&{Where(Paid)}&wait=50000");
        await Node.Write("polled", ("c", Open));
        await Node.Write("polled", ("a", Paid));

        Assert.Equal(["replaced a false>true"], (await waiting).Is(200).Json.GetProperty("events").EnumerateArray().SelectMany(Describe));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_stream_advances_past_other_changes_and_reports_the_matches_of_an_emptied_collection()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Changes:Heartbeat", "00:00:00.050"));
        await using var stream = await Subscription.Open(node, "/v1/orders/_changes?status=paid&include=previous");
        var other = Position.Parse(await node.Write("orders", ("a", Open)));
        await Eventually.Holds(
            async () => Position.Parse((await stream.Next("bookmark")).GetProperty("position").GetString()!).Index >= other.Index);
        await node.Write("orders", ("b", Paid));
        Assert.Equal(["created b false>true"], Describe(await stream.NextChange()));

        (await node.Send("DELETE", "/v1/orders?all=true")).Is(200);

        await Eventually.Holds(async () => (await stream.Next()).EventType == "emptied");
        Assert.Equal([$"deleted b true>false was {Paid}"], Describe(await stream.NextChange()));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_filter_that_takes_too_much_work_delivers_the_change_as_unknown_and_the_feed_continues()
    {
        var conditions = Enumerable.Range(0, 100).Select(number => $$$"""{"t":{"$regex":"a.*{{{number}}}z"}}""");
        var filter = Where($$"""{"$or":[{{string.Join(',', conditions)}}]}""");
        var since = await Node.Write("costly", ("first", "{}"));
        var text = string.Concat(Enumerable.Range(0, 100).Select(number => $"{number}z")) + new string('a', 900_000);
        await Node.Write("costly", ("a", $$"""{"t":"{{text}}"}"""));
        await Node.Write("costly", ("b", """{"t":"a1z"}"""), ("c", """{"t":"b"}"""));

        Assert.Equal(["created a false>null", "created b false>true"], await Node.ReadChanges($"/v1/costly/_changes?{filter}", since));
    }
}
