using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>An undo restores documents together that have taken values of a unique index from each other.</summary>
[Tier(Tier.Full)]
public sealed class ExchangeUndoTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData(202, 2, 0)]
    [InlineData(12, 12, 2000)]
    [InlineData(1000, 1000, 0)]
    public async Task A_rotation_of_values_is_undone_in_one_entry(int documents, int rotated, int padding)
    {
        (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);
        await Node.FillWith(_c, documents, Stay);
        var numbers = Enumerable.Range(0, rotated - 1).Append(documents - 1).ToList();
        var before = await Documents();
        var mistake = (await Node.Batch(numbers.Select((number, i) => PutOf(_c, Id(number), Stay(numbers[(i + 1) % rotated]))))).Is(200);

        var preview = await Undo(mistake, "&preview=true&limit=1000");
        var undo = await Undo(mistake);

        Assert.Equal("0", preview.Field("conflicts"));
        Assert.Equal(($"{rotated}", "0"), (undo.Field("restored"), undo.Field("conflicts")));
        Assert.Equal(undo["Replica-At"], (await Node.Get($"/v1/{_c}/{Id(documents - 1)}"))["ETag"]!.Trim('"'));
        Assert.Equal(before, await Documents());

        string Stay(int room) => $$"""{"n":[{{room}}],"note":"{{new string('x', padding)}}"}""";
    }

    [Fact]
    public async Task Swaps_are_undone_and_previewed_across_the_pages_of_a_request()
    {
        var mistake = await Reverse(count: 6);

        var previews = await Pages(mistake, "&preview=true&limit=1");
        var undos = await Pages(mistake, "&limit=1");

        Assert.Equal("d0000,d0001,d0002,d0003,d0004,d0005", string.Join(',', previews.Select(page => page.JoinItemField("id"))));
        Assert.Equal((0, 6, 0), (Sum(previews, "conflicts"), Sum(undos, "restored"), Sum(undos, "conflicts")));
        Assert.Equal("d0000=0 d0001=1 d0002=2 d0003=3 d0004=4 d0005=5", await Node.Values(_c));
    }

    /// <summary>The first attempt ends after one step, whose highest id is the last of the collection.</summary>
    [Fact]
    public async Task A_resumed_undo_continues_where_its_step_ended_and_not_after_the_holders_of_that_step()
    {
        var mistake = await Reverse(count: 600);
        var steps = 0;

        var interrupted = await Node.RestoreWithKey(_c, mistake["Replica-At"]!, mistake["Replica-Until"], reserve: _ => steps++ == 0);
        var completed = await Node.RestoreWithKey(_c, mistake["Replica-At"]!, mistake["Replica-Until"], reserve: _ => true);

        Assert.InRange(interrupted.Counts.Changed, 2, 200);
        Assert.Equal((600, 0, null), (completed.Counts.Changed, completed.Counts.Conflicts, completed.ToCursor()));
    }

    [Fact]
    public async Task An_undo_does_not_change_a_holder_that_its_filter_excludes_or_that_was_changed_later()
    {
        var mistake = await Reverse(count: 4);
        (await Node.Merge($"/v1/{_c}/d0002", """{"later":true}""")).Is(200);

        var undo = await Undo(mistake, "&n[lt]=3");

        Assert.Equal(("0", "1"), (undo.Field("restored"), undo.Field("skipped")));
        Assert.Equal(
            """[{"id":"d0000","index":"one","holder":"d0003"},{"id":"d0001","index":"one","holder":"d0002"}]""", undo.Field("conflicting"));
    }

    [Fact]
    public async Task A_chain_that_is_longer_than_a_batch_is_named_as_conflicting_and_repeated_undos_restore_it()
    {
        await using var cluster = await HistoryRequests.StartCluster(1, ("Documents:MaxBatchOperations", "250"));
        var node = await cluster.Leader();
        (await node.DefineIndex(_c)).Is(201);
        foreach (var numbers in Enumerable.Range(0, 600).Chunk(250))
        {
            (await node.Batch(numbers.Select(number => PutOf(_c, Id(number), N(number))))).Is(200);
        }

        var mistake = (await node.Patch($"/v1/{_c}?n[gte]=0", """[{"op":"increment","path":"/n","value":-1}]""")).Is(200);

        var undos = new List<TestResponse> { (await node.Undo(_c, mistake)).IsIncomplete() };
        while (undos[^1].Field("conflicts") != "0")
        {
            Assert.NotEqual("0", undos[^1].Field("restored"));
            undos.Add((await node.Undo(_c, mistake)).IsFinishedChange());
        }

        Assert.StartsWith("""[{"id":"d0000","index":"one","holder":"d0001"}""", undos[0].Field("conflicting"), StringComparison.Ordinal);
        Assert.Equal((600, 600), (Sum([undos[0]], "restored") + Sum([undos[0]], "conflicts"), Sum(undos, "restored")));
    }

    private static string Id(int number) => $"d{number:D4}";

    private static int Sum(List<TestResponse> pages, string member) => pages.Sum(page => page.Json.GetProperty(member).GetInt32());

    /// <summary>Writes numbered documents, and then reverses the order of their values in one batch.</summary>
    private async Task<TestResponse> Reverse(int count)
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, count);
        return (await Node.Batch(Enumerable.Range(0, count).Select(number => PutOf(_c, Id(number), N(count - 1 - number))))).Is(200);
    }

    private async Task<string> Documents() => (await Node.ReadAsSinglePage($"/v1/{_c}?limit=1000")).JoinItemField("document");

    private async Task<TestResponse> Undo(TestResponse mistake, string more = "") =>
        (await Node.Restore(_c, mistake, $"&.until={mistake["Replica-Until"]}{more}", QuerySteps.InParts)).Is(200);

    private async Task<List<TestResponse>> Pages(TestResponse mistake, string more)
    {
        var pages = new List<TestResponse> { await Undo(mistake, more) };
        while (pages[^1].Field("next") is { } next)
        {
            pages.Add(await Undo(mistake, $"{more}&cursor={next}"));
        }

        return pages;
    }
}
