using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Indexes, pages and history never change what a query selects. With even seeds, queries are stopped anywhere.</summary>
public sealed class GeneratedQueryTests : FolderTest
{
    private const int Seeds = 4;

    public static TheoryData<string> Kinds => [.. IndexSet.All.Select(indexes => indexes.Kind)];

    private static int QueriesPerSeed => TestSelection.IsQuickRun ? 10 : 250;

    [Theory, MemberData(nameof(Kinds))]
    public async Task Lists_aggregations_and_changes_select_what_the_naive_evaluator_selects(string kindOfIndexes)
    {
        var indexes = IndexSet.All.Single(set => set.Kind == kindOfIndexes);
        var differences = new Differences();
        foreach (var seed in Dice.Seeds(Seeds))
        {
            await using var node = await WebNode.StartAlone(Path.Combine(Folder, $"{seed}"));
            await node.KeepHiddenRows();
            using var collection = new SampleCollection(node.Url, "things") { Stops = seed % 2 == 0 ? new RandomStops(node, seed) : null };
            var checker = new QueryChecker(seed, collection, indexes, differences);
            var helpers = new RandomHelpers(node, seed);
            await WriteOtherCollection(node, seed, "before");
            await checker.Fill(isEmptiedFirst: seed % 4 == 0);
            await WriteOtherCollection(node, seed, "after");
            if (seed % 4 >= 2 || seed % 8 == 0)
            {
                await checker.ExpireSome();
            }

            for (var i = 0; i < QueriesPerSeed / 2; i++)
            {
                await checker.CheckSimpleQuery();
                await checker.CheckBothForms();
            }

            for (var i = 0; i < QueriesPerSeed; i++)
            {
                await checker.CheckAnyQuery();
            }

            Assert.True(indexes == IndexSet.None || collection.IndexedPages > 0, $"SEED={seed}: no query has used an index.");
            Assert.True(helpers.Begun > 0, $"SEED={seed}: no scan was split.");
        }

        differences.AssertNone();
    }

    /// <summary>A scan in the table's order meets these documents, which are like the sample's.</summary>
    private static async Task WriteOtherCollection(WebNode node, int seed, string name)
    {
        using var other = new SampleCollection(node.Url, name);
        await other.Write(new DocumentGenerator(new Dice(seed), isPortable: false).Documents(20));
    }
}
