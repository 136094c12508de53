using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Changes;

public sealed class PreviousContentTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Replacements_and_deletions_have_their_previous_content_in_pages_and_streams()
    {
        var since = await Node.Write("lives", ("other", "{}"));
        foreach (var json in (string?[])["""{"n":1.10}""", """{"n":2}""", null, """{"n":3}""", """{"n":4}"""])
        {
            await Node.Write("lives", ("a", json));
        }

        string[] expected =
            ["created a", """replaced a was {"n":1.10}""", """deleted a was {"n":2}""", "created a", """replaced a was {"n":3}"""];
        Assert.Equal(expected, await Node.ReadChanges("/v1/lives/_changes?include=previous&limit=2", since));
        Assert.Equal(expected, await Node.ReadChanges("/v1/_changes?include=previous,document", since));
        Assert.DoesNotContain("previous", (await Node.Get($"/v1/_changes?since={since}&include=document")).Text, StringComparison.Ordinal);
        await using var stream = await Subscription.Open(Node, $"/v1/lives/_changes?include=document,previous&since={since}");
        foreach (var change in expected)
        {
            Assert.Equal([change], FeedRequests.Describe(await stream.NextChange()));
        }
    }

    [Fact]
    public async Task Erased_content_is_unknown_although_the_feed_has_returned_it_before()
    {
        const string Feed = "/v1/erased/_changes?include=previous";
        await using var listening = await Subscription.Open(Node, Feed); // so that changes stay in memory
        var since = await Node.Write("erased", ("a", """{"name":"Ann"}"""), ("b", """{"name":"Bo"}"""));
        await Node.Write("erased", ("a", "{}"), ("b", null));
        Assert.Equal(["""replaced a was {"name":"Ann"}""", """deleted b was {"name":"Bo"}"""], await Node.ReadChanges(Feed, since));

        (await Node.Send("DELETE", "/v1/erased/a/_versions")).Is(204);
        (await Node.Send("DELETE", "/v1/erased/b/_versions")).Is(204);

        Assert.Equal(["replaced a was ?", "deleted b was ?"], await Node.ReadChanges(Feed, since));
        Assert.Equal( // a filter reveals nothing either
            await Node.ReadChanges("/v1/erased/_changes?name=Other", "0"), await Node.ReadChanges("/v1/erased/_changes?name=Ann", "0"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_content_of_an_expired_document_is_unknown_in_all_its_changes()
    {
        const string Feed = "/v1/passes/_changes?include=previous&n=7";
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        var since = (await node.Put("/v1/passes/a?expires=1h", """{"n":7}""")).Is(201)["Replica-Position"];
        (await node.Put("/v1/passes/a?expires=1h", """{"n":8}""")).Is(200);
        Assert.Equal(["""replaced a true>false was {"n":7}"""], await node.ReadChanges(Feed, since));

        await cluster.AdvanceClocks(TimeSpan.FromHours(2));
        await Eventually.Holds(async () => (await node.ReadChanges(Feed, since)).Count == 2);

        Assert.Equal(["replaced a null>false was ?", "deleted a null>false was ?"], await node.ReadChanges(Feed, since));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Without_a_history_every_change_of_the_selected_ids_is_delivered_as_unknown()
    {
        await using var node = await WebNode.StartAlone(Folder, ("History:Keep", "00:00:00"));
        var since = await node.Write("things", ("a", """{"n":1}"""), ("b", """{"n":1}"""), ("c", """{"n":1}"""));
        await node.Write("things", ("a", """{"n":2}"""), ("b", null), ("c", null));

        Assert.Equal(
            ["replaced a null>true was ?", "deleted b null>false was ?"],
            await node.ReadChanges("/v1/things/_changes?include=previous&n=2&.id[in]=a,b", since));
        Assert.Equal(["deleted b true>false"], await node.ReadChanges("/v1/things/_changes?.id[in]=b,d", since));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_key_gets_matches_and_previous_content_only_of_its_collections()
    {
        await using var node = await WebNode.StartAlone(
            Folder, [.. Keys.Setting("all", "read,write"), .. Keys.Setting("few", "read", "own")]);
        foreach (var url in (string[])["/v1/own/a", "/v1/other/b", "/v1/own/a", "/v1/other/b"])
        {
            await node.Put(url, """{"n":1}""", Keys.Header("all"));
        }

        Assert.Equal(
            ["created a false>true", """replaced a true>true was {"n":1}"""],
            await node.ReadChanges("/v1/_changes?include=previous&n=1", "0", Keys.Header("few")));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_batch_that_deletes_too_much_has_only_some_of_its_previous_content()
    {
        await using var node = await WebNode.StartAlone(Folder);
        var large = $$"""{"text":"{{new string('x', 900_000)}}"}""";
        var ids = Enumerable.Range(0, 24).Select(number => $"d{number}").ToList();
        var since = "";
        foreach (var id in ids)
        {
            since = await node.Write("large", (id, large));
        }

        await node.Write("large", [.. ids.Select(id => (id, default(string)))]);

        var changes = await node.ReadChanges("/v1/large/_changes?include=previous", since);
        Assert.Equal(ids.Select((id, number) => $"deleted {id} was {(number < 19 ? large : "?")}"), changes);
        await using var stream = await Subscription.Open(node, $"/v1/large/_changes?include=previous&since={since}");
        await Task.Delay(TimeSpan.FromMilliseconds(500), Cancelled); // the node releases the event, and has to read it again
        Assert.Equal(changes, FeedRequests.Describe(await stream.NextChange()));
    }
}
