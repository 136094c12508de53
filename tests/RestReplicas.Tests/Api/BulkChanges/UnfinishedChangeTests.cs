using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

[Tier(Tier.Full)]
public sealed class UnfinishedChangeTests : FolderTest
{
    /// <summary>More documents than any machine searches within the short timeout.</summary>
    private const int Documents = 60_000;

    private const string Url = "/v1/c?n[exists]=true&timeout=60000";
    private const string Append = """{"op":"add","path":"/n/-","value":1}""";

    private static readonly (string, string) Key = ("Idempotency-Key", "once");

    /// <summary>Operations with which 40 documents take the work of several requests.</summary>
    private static readonly string Costly = string.Join(',', Enumerable.Repeat(
        $$"""{"op":"add","path":"/log","value":[{{string.Join(',', Enumerable.Repeat(1, 8000))}}]},{"op":"remove","path":"/log/0"}""", 8));

    [Fact]
    public async Task A_retry_continues_a_search_that_has_used_up_the_timeout()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("c", Enumerable.Range(0, Documents).Select(n => $$"""{"n":{{n}}}"""));
        var url = $"/v1/c?n={Documents - 1}";

        await Eventually.Holds(async () => (await node.Send("DELETE", $"{url}&timeout=2", Key)).Field("type") == "unfinished");
        var done = await node.Send("DELETE", $"{url}&timeout=60000", Key);

        Assert.Equal("""{"deleted":1,"next":null}""", done.Is(200).Counts);
        Assert.InRange(done.TimingOf("list").Documents, 1, Documents - 1);
    }

    [Theory]
    [InlineData("once")]
    [InlineData("other")]
    public async Task A_change_that_was_finished_by_cursor_is_not_applied_again_when_it_is_repeated(string keyOfParts)
    {
        var node = Own(await WebNode.StartAlone(Folder, ("Documents:MaxPatchWork", "1048576")));
        await node.StoreNumbered("c", Enumerable.Repeat("""{"n":[]}""", 40));
        var patch = $$"""[{{Costly}},{"op":"remove","path":"/log"},{{Append}}]""";

        for (var run = 0; run < 2; run++)
        {
            var part = await node.Patch(Url, patch, Key);
            Assert.True(run > 0 || part.Status == 504, part.Text);
            while (part.Field("next") is { } cursor)
            {
                part = (await node.Patch($"{Url}&cursor={cursor}", patch, ("Idempotency-Key", keyOfParts))).Is(200);
            }

            Assert.Equal(40, await CountPatchedOnce(node));
        }
    }

    [Fact]
    public async Task A_retry_at_the_next_leader_also_changes_documents_that_were_written_meanwhile()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        await leader.StoreNumbered("c", Enumerable.Repeat("""{"n":[]}""", 5000));
        var before = leader.Status.Applied.Index;
        var first = leader.Patch(Url, $"[{Append}]", Key);
        await leader.Until(status => status.Applied.Index > before + 2);
        (await leader.Send("POST", "/cluster/transfer")).Is(200);
        var response = await first;
        leader = await cluster.Leader();

        (await leader.Merge("/v1/c/04999", """{"other":true}""")).Is(200);
        await Eventually.Holds(async () => (response = await leader.Patch(Url, $"[{Append}]", Key)).Status == 200);

        Assert.Equal("""{"patched":5000,"unfit":0,"next":null}""", response.Counts);
        Assert.Equal(5000, await CountPatchedOnce(leader));
    }

    private static async Task<int> CountPatchedOnce(WebNode node) =>
        (await node.GetQuery("c?n.0=1&n.1[exists]=false&limit=1", QuerySteps.ExactCount)).CountOfMatches().Count;
}
