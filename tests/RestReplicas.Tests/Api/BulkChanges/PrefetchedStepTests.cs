using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>Bulk changes that are long enough to compute steps ahead.</summary>
[Tier(Tier.Full)]
public sealed class PrefetchedStepTests : FolderTest
{
    private const int Documents = 6_000;

    [Fact]
    public async Task No_increment_is_lost_or_repeated_if_other_writes_begin_during_a_bulk_change()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("things", Enumerable.Repeat("""{"bulk":0,"other":0}""", Documents));

        var bulk = node.PostQuery("things/_patch", """{"all":true,"update":{"$inc":{"bulk":1}}}""");
        await Eventually.Holds(async () => (await node.Get("/v1/things/01500")).Json.GetProperty("bulk").GetInt32() == 1);
        var others = Enumerable.Range(0, Documents / 100).Select(number =>
            node.Send("PATCH", $"/v1/things/{number * 100:D5}?timeout=60000", WebNode.Content("""{"$inc":{"other":1}}""")));
        Assert.All(await Task.WhenAll(others), response => response.Is(200));

        Assert.Equal(Documents, (await bulk).Is(200).Json.GetProperty("patched").GetInt32());
        var group = (await node.GetQuery("things/_summary?bulk=1&sum=bulk,other")).PageItems();
        Assert.Equal(Documents, group.SumOfTotals("bulk"));
        Assert.Equal(Documents / 100, group.SumOfTotals("other"));
    }

    [Fact]
    public async Task Patched_documents_keep_their_unique_values_and_deleted_ones_release_them()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        (await node.Put("/v1/seats/_indexes/n", """{"path":"n","unique":true}""")).Is(201);
        await node.StoreNumbered("seats", Enumerable.Range(0, Documents).Select(n => $$"""{"n":{{n}}}"""));

        // The last 99 want the value that another document of their step keeps.
        var patched = await node.PostQuery("seats/_patch", """{"all":true,"update":{"$min":{"n":5900},"$set":{"sold":true}}}""");
        Assert.Equal(5901, patched.IsIncomplete().Json.GetProperty("patched").GetInt32());
        (await node.Put("/v1/seats/new?timeout=60000", """{"n":3000}""")).Is(409);

        var deleted = await node.PostQuery("seats/_delete", """{"where":{"sold":true}}""");
        Assert.Equal(5901, deleted.Is(200).Json.GetProperty("deleted").GetInt32());
        (await node.Put("/v1/seats/new?timeout=60000", """{"n":3000}""")).Is(201);
    }

    [Fact]
    public async Task Each_step_can_take_the_unique_value_that_the_step_before_has_released()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        (await node.Put("/v1/seats/_indexes/n", """{"path":"n","unique":true}""")).Is(201);
        await node.StoreNumbered("seats", Enumerable.Range(0, Documents).Select(n => $$"""{"n":{{n}}}"""));

        var moved = await node.PostQuery("seats/_patch", """{"all":true,"update":{"$inc":{"n":-1}}}""");

        Assert.Equal(Documents, moved.Is(200).Json.GetProperty("patched").GetInt32());
    }
}
