using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

[Tier(Tier.Full)]
public sealed class UnfinishedChangeTests : FolderTest
{
    /// <summary>More documents than any machine searches within the short timeout.</summary>
    private const int Documents = 60_000;

    [Fact]
    public async Task A_retry_continues_a_search_that_has_used_up_the_timeout()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("c", Enumerable.Range(0, Documents).Select(n => $$"""{"n":{{n}}}"""));
        var key = ("Idempotency-Key", "once");
        var url = $"/v1/c?n={Documents - 1}";

        await Eventually.Holds(async () => (await node.Send("DELETE", $"{url}&timeout=2", key)).Field("type") == "unfinished");
        var done = await node.Send("DELETE", $"{url}&timeout=60000", key);

        Assert.Equal("""{"deleted":1,"next":null}""", done.Is(200).Counts);
        Assert.InRange(done.TimingOf("list").Documents, 1, Documents - 1);
    }
}
