using RestReplicas.Tests.ReferenceModel.Naive;
using static RestReplicas.Tests.ReferenceModel.Generated.Dice;
using static RestReplicas.Tests.ReferenceModel.Generated.SampleCollection;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Checks the count of a query and its first short pages, with a random offset and omitted fields.</summary>
internal sealed class PageChecker(int seed, Dice dice, SampleCollection collection, Differences differences)
{
    private const int MaxPages = 1000;

    private static readonly string[] OmittedPaths =
        ["serial", "a", "a.b", "a.a.b", "a.0", "b.a", "tags.1", "lines", "lines.price", "lines.0", "lines.1.sku", "nowhere"];

    /// <param name="filters">The fields of the body that select documents.</param>
    public async Task Check((string, string?)[] filters, string sort, List<SampleDocument> selected)
    {
        var limit = dice.Pick(1, 1, 2, 3, 7);
        var offset = dice.Chance(60) ? 0 : dice.Below(dice.Pick(5, selected.Count + 3));
        var omitted = dice.Repeat(0, dice.Pick(0, 3), () => dice.Pick(OmittedPaths)).Distinct().ToList();
        var omit = omitted.Count == 0 ? null : ArrayOf(omitted.Select(Quote));
        (string, string?)[] fields = [.. filters, ("sort", Quote(sort)), ("limit", $"{limit}"), ("omit", omit)];
        (string, string?)[] withOffset = [.. fields, ("offset", $"{offset}")];
        var request = $"SEED={seed} _find {ObjectOf(withOffset)}";

        var pages = await ReadBeyond(limit, withOffset, dice.Chance(50) ? withOffset : fields);
        if (NaiveOrder.IsRefusal(pages[^1], selected, sort))
        {
            return;
        }

        if (pages[^1].Status != 200)
        {
            differences.Compare(request, "200", pages[^1].Text);
            return;
        }

        var actual = ItemsIn(pages).Select(item => $"{item.GetProperty("id")} {item.GetProperty("document")}").Take(limit + 1);
        var expected = NaiveOrder.Sort(selected, sort).Skip(offset).Take(limit + 1)
            .Select(document => $"{document.Id} {NaiveOmission.Apply(document.Json, omitted)}");
        differences.Compare(request, string.Join(' ', expected), string.Join(' ', actual));
        CompareLength(request, Math.Clamp(selected.Count - offset, 0, limit), pages[0]);
        CompareCount(request, selected.Count, pages[0]);
        if (dice.Chance(30))
        {
            await CheckAggregatedCount(filters, selected.Count);
        }
    }

    /// <summary>Follows the cursors until the pages have more documents than the limit of one.</summary>
    private async Task<List<TestResponse>> ReadBeyond(int limit, (string, string?)[] first, (string, string?)[] following)
    {
        List<TestResponse> pages = [await collection.PostOnce("_find", first, cursor: null, isCounted: true)];
        while (pages[^1].Status == 200 && pages[^1].Field("next") is { } cursor && ItemsIn(pages).Count() <= limit)
        {
            Assert.True(pages.Count < MaxPages, $"SEED={seed}: the pages of {ObjectOf(first)} do not end.");
            pages.Add(await collection.PostOnce("_find", following, cursor));
        }

        return pages;
    }

    private void CompareLength(string request, int expected, TestResponse page)
    {
        var length = page.Json.GetProperty("items").GetArrayLength();
        if (collection.Stops is null || length > expected)
        {
            differences.Compare($"the length of {request}", $"{expected}", $"{length}");
        }
    }

    private void CompareCount(string request, int expected, TestResponse page)
    {
        var count = page.Json.GetProperty("count").GetInt32();
        var isExact = page.Json.GetProperty("countIsExact").GetBoolean();
        var isLowerBound = collection.Stops is not null && !isExact && count >= 0 && count <= expected;
        if (!isLowerBound)
        {
            differences.Compare($"the count of {request}", $"{expected}", isExact ? $"{count}" : $"at least {count}");
        }
    }

    private async Task CheckAggregatedCount((string, string?)[] filters, int expected)
    {
        var pages = await collection.Post("_summary", filters);
        var actual = pages[^1].Status == 200 ? $"{ItemsIn(pages).Sum(item => item.GetProperty("count").GetInt32())}" : pages[^1].Text;
        differences.Compare($"SEED={seed} _summary {ObjectOf(filters)}", $"{expected}", actual);
    }
}
