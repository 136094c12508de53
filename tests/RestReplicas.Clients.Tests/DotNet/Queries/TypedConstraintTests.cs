using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Unique indexes and schemas that are made from expressions and types.</summary>
[Collection(OutsideClients.Name)]
public sealed class TypedConstraintTests(ServedCluster cluster) : TypedCallTest(cluster)
{
    [Fact]
    public async Task A_unique_index_defined_with_lambdas_refuses_duplicates_only_among_documents_that_match_its_filter()
    {
        var stays = await Fill("typed-unique", new Article { Name = "room", Sizes = [1, 2] });
        for (var start = 0; start < 2; start++)
        {
            await stays.PutIndexAsync(
                "night",
                [a => a.Name, a => a.Sizes],
                unique: true,
                ignoreCase: true,
                where: a => a.Stage != Stage.Cancelled && a.Day == null && a.Odd != "a&b",
                Cancelled);
        }

        await stays.AddAsync(new() { Name = "room", Sizes = [3] }, Cancelled);
        await stays.AddAsync(new() { Name = "other", Sizes = [2] }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Stage = Stage.Cancelled }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Day = DateOnly.MinValue }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Odd = "a&b" }, Cancelled);

        Assert.Equal("not-unique", await ProblemOf(stays.AddAsync(new() { Name = "ROOM", Sizes = [2, 9] }, Cancelled)));
        var broken = stays.PutIndexAsync("name", a => new { a.Name, a.Limit }, unique: true, cancellationToken: Cancelled);
        Assert.Equal("not-unique", await ProblemOf(broken));
    }

    [Fact]
    public async Task A_schema_generated_from_a_type_accepts_its_instances_and_refuses_invalid_documents()
    {
        var draw = new RandomValues(new Random(1));
        var articles = Store.Collection<Article>("typed-schema");
        await articles.PutSchemaAsync(Cancelled);

        // A maker without a year lacks a parameter of its constructor.
        var drawn = Enumerable.Range(0, 20).Select(_ => draw.Article() with { MadeAt = DateTime.UnixEpoch });
        await Fill("typed-schema", [.. drawn, new() { MadeAt = DateTime.UnixEpoch, Maker = new("Oslo", null) }]);

        var raw = Store.Collection<JsonElement>("typed-schema");
        foreach (var wrong in (string[])["""{"price":"cheap"}""", """{"name":null}""", """{"namedStage":"Lost"}""", """{"maker":{}}"""])
        {
            Assert.Equal("schema-violation", await ProblemOf(raw.AddAsync(JsonElement.Parse(wrong), Cancelled)));
        }
    }

    [Fact]
    public async Task A_schema_generated_from_a_type_allows_missing_nullable_fields_and_enforces_integer_ranges()
    {
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit }); // it writes nulls
        var raw = store.Collection<JsonElement>("typed-bounds");
        var shelves = store.Collection<Shelf>("typed-bounds");
        await raw.PutAsync("old", JsonElement.Parse("""{"level":254,"label":null}"""), cancellationToken: Cancelled);
        await shelves.PutSchemaAsync(Cancelled);

        await Patch(patch => patch.Increment(shelf => shelf.Level, 1));

        Assert.Equal("schema-violation", await ProblemOf(raw.PatchAsync("old", """{"level":256}""", cancellationToken: Cancelled)));
        Assert.Equal("schema-violation", await ProblemOf(raw.PatchAsync("old", """{"free":-1}""", cancellationToken: Cancelled)));
        Assert.Equal("schema-violation", await ProblemOf(raw.AddAsync(JsonElement.Parse("""{"level":1}"""), Cancelled)));
        Assert.Equal(new Shelf(255, null, null) { Label = null }, (await shelves.GetAsync("old", cancellationToken: Cancelled))!.Value);

        Task Patch(Action<PatchBuilder<Shelf>> patch) => shelves.PatchAsync("old", patch, cancellationToken: Cancelled);
    }

    private sealed record Shelf(byte Level, string? Note, ushort? Free)
    {
        public required string? Label { get; init; }
    }
}
