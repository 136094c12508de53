using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;
using static RestReplicas.Tests.ReferenceModel.Generated.Dice;
using static RestReplicas.Tests.ReferenceModel.Generated.SampleCollection;

namespace RestReplicas.Tests.Api.Patches;

/// <summary>
/// Where values grow with the ids, matches lie close together, and a query changes its plan within a page. A few values are out of
/// order, so that the first plan has already found some documents. With even seeds, queries are stopped anywhere.
/// </summary>
[Tier(Tier.Full)]
public sealed class GrowingValueTests : FolderTest
{
    private const int Count = 900;

    private static readonly IndexSet Indexes = new("growing", ["serial", "rank", "at", "status", "n,rank", "tags[]"]);
    private static readonly string[] Sorts = [".id", ".id", "-.id", "-.id", "serial", "-serial", "-at", "status,-serial"];

    [Fact]
    public async Task Lists_and_counts_select_what_the_naive_evaluator_selects()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        var differences = new Differences();
        foreach (var seed in Seeds(2))
        {
            var dice = new Dice(seed);
            var (collection, documents) = await Fill(node, seed, dice);
            var checker = new PageChecker(seed, dice, collection, differences);
            for (var i = 0; i < 100; i++)
            {
                var where = ObjectOf(dice.Repeat(1, 2, () => DrawCondition(dice)));
                await checker.Check([("where", where)], dice.Pick(Sorts), NaiveFilter.Ours.Select(documents, where));
            }

            Assert.True(collection.IndexedPages > 0, $"SEED={seed}: no query has used an index.");
        }

        differences.AssertNone();
    }

    [Fact]
    public async Task A_bulk_change_of_several_steps_changes_each_match_once()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        var differences = new Differences();
        foreach (var seed in Seeds(4))
        {
            var dice = new Dice(seed);
            var (collection, documents) = await Fill(node, seed, dice);
            var first = 300 + dice.Below(350);
            var where = ObjectOf(("rank", ObjectOf(("$gte", $"{first}"))));
            var request = $"SEED={seed} {where}";
            var selected = NaiveFilter.Ours.Select(documents, where);

            // The patch moves each document to the end of the range that is being read.
            var patched = await collection.Post("_patch", ("where", where), ("patch", """{"rank":5000,"mark":true}"""));
            differences.Compare($"_patch {request}", $"{selected.Count}", $"{Total(patched, "patched")}");
            var marked = await collection.Find("""{"mark":true}""");
            differences.CompareIds($"_patch {request}", selected.Select(one => one.Id), marked, documents);

            await collection.Write(selected);
            var deleted = await collection.Post("_delete", ("where", where));
            differences.Compare($"_delete {request}", $"{selected.Count}", $"{Total(deleted, "deleted")}");
            var left = await collection.Find("{}");
            differences.CompareIds($"_delete {request}", documents.Except(selected).Select(one => one.Id), left, documents);
        }

        differences.AssertNone();
    }

    private async Task<(SampleCollection Collection, List<SampleDocument> Documents)> Fill(WebNode node, int seed, Dice dice)
    {
        var collection = Own(new SampleCollection(node.Url, $"seed{seed}") { Stops = seed % 2 == 0 ? new RandomStops(node, seed) : null });
        var documents = Enumerable.Range(0, Count).Select(serial => DrawDocument(dice, serial)).ToList();
        await collection.Define(Indexes.Definitions);
        await collection.Write(documents);
        return (collection, documents);
    }

    private static SampleDocument DrawDocument(Dice dice, int serial)
    {
        var rank = dice.Chance(4) ? dice.Below(Count) : serial;
        var json = ObjectOf(
            ("serial", $"{serial}"),
            ("rank", $"{rank}"),
            ("at", TimeOf(rank)),
            ("status", StatusOf(rank)),
            ("n", $"{dice.Below(3)}"),
            ("tags", $"[{rank / 100},{rank / 150}]"));
        return new($"d{serial:D3}", JsonElement.Parse(json));
    }

    private static (string Name, string? Json) DrawCondition(Dice dice)
    {
        var rank = dice.Below(Count);
        var comparison = dice.Pick("$gt", "$gte", "$lt", "$lte");
        return dice.Below(8) switch
        {
            < 2 => (dice.Pick("serial", "rank"), ObjectOf((comparison, $"{rank}"))),
            < 4 => ("rank", ObjectOf(("$gte", $"{rank}"), ("$lt", $"{rank + dice.Below(300)}"))),
            < 5 => ("at", ObjectOf((comparison, dice.Chance(70) ? TimeOf(rank) : Quote(DayOf(rank))))),
            < 6 => ("status", ObjectOf((dice.Pick("$eq", "$ne"), StatusOf(rank)))),
            < 7 => ("tags", ObjectOf((dice.Pick("$eq", comparison), $"{rank / 100}"))),
            _ => ("n", $"{dice.Below(3)}"),
        };
    }

    private static string DayOf(int rank) => $"2026-12-{1 + (rank / 48):D2}";

    private static string TimeOf(int rank) => Quote($"{DayOf(rank)}T{rank / 2 % 24:D2}:00:00+01:00");

    private static string StatusOf(int rank) => Quote(rank switch { < 150 => "archived", < 750 => "paid", _ => "open" });
}
