using RestReplicas.Tests.ReferenceModel.Naive;
using static RestReplicas.Tests.ReferenceModel.Generated.Dice;
using static RestReplicas.Tests.ReferenceModel.Generated.SampleCollection;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Fills a collection, sends generated queries to each route, and compares the responses with the naive evaluator.</summary>
internal sealed class QueryChecker(int seed, SampleCollection collection, IndexSet indexes, Differences differences)
{
    private const int Count = 100;

    private static readonly string[] SortPaths = ["a", "b", "n", "name", "name[folded]", "at", "a.b", "tags", "lines.0.sku", ".id"];

    private static readonly string[] UrlPaths =
        ["a", "a[]", "a.b", "a[].b", "n", "name", "at", "tags", "tags[]", "lines.sku", "lines[].sku", "lines[].size", "[a,name]"];

    private readonly Dice _dice = new(seed);
    private List<SampleDocument> _present = [];
    private List<SampleDocument> _past = [];
    private string _moment = "";

    /// <summary>An index gets some documents when it is built, and others by writes, which also replace and delete some.</summary>
    /// <param name="isEmptiedFirst">Whether documents from before an emptying lie between the others.</param>
    public async Task Fill(bool isEmptiedFirst)
    {
        var generator = new DocumentGenerator(_dice, isPortable: false) { HasTwins = seed % 3 == 1 };
        _past = generator.Documents(Count);
        await collection.Write(_past.Take(Count / 2));
        await collection.Define(indexes.Definitions);
        if (isEmptiedFirst)
        {
            await collection.Write(_past.Where(_ => _dice.Chance(30)).Select(one => generator.Document(Count) with { Id = $"{one.Id}e" }));
            await collection.Empty();
            await collection.Write(_past.Take(Count / 2));
        }

        await collection.Write(_past.Skip(Count / 2));

        var deleted = _past.FindAll(_ => _dice.Chance(10));
        var written = generator.Documents(Count + 10).FindAll(one => _dice.Chance(30) && !deleted.Exists(gone => gone.Id == one.Id));
        _moment = (await collection.Write(written, deleted))["Replica-At"]!;
        _present = NaiveOrder.Sort(written.UnionBy(_past.Except(deleted), document => document.Id), ".id");
    }

    /// <summary>Lets some documents expire, and gives others an expiry that is far ahead.</summary>
    public async Task ExpireSome()
    {
        var shuffled = _dice.Shuffle(_present.ToArray());
        var expired = shuffled[..20];
        await collection.WriteExpiring(expired, year: 2001);
        await collection.WriteExpiring(shuffled[20..40], year: 2099);
        _present = [.. _present.Except(expired)];
        _past = [.. _past.ExceptBy(expired.Select(document => document.Id), document => document.Id)]; // an expiry hides the history, too
    }

    /// <summary>Checks the count and the first pages of a filter that an index can decide.</summary>
    public Task CheckSimpleQuery()
    {
        if (_dice.Chance(30))
        {
            var index = indexes.Paths.Count > 0 ? _dice.Pick(indexes.Paths) : ["n", "at"];
            var paths = Array.ConvertAll(index, path => path.Replace("[folded]", "", StringComparison.Ordinal));
            var inUrl = UrlCondition.Draw(_dice, _present, paths);
            var selected = _present.FindAll(document => inUrl.TrueForAll(one => one.Holds(document)));
            return CheckFirstPages(new([("filters", Quote(string.Join('&', inUrl)))], _present, selected));
        }

        var where = new FilterGenerator(_dice, _present, isPortable: false) { Indexes = indexes.Paths }.SimpleFilter();
        return CheckFirstPages(new([("where", where)], _present, NaiveFilter.Ours.Select(_present, where)));
    }

    /// <summary>Sends the same conditions in a URL and in JSON. Both must select what the naive evaluator selects for the JSON.</summary>
    public async Task CheckBothForms()
    {
        var indexed = indexes.Paths.SelectMany(paths => paths).Where(path => !path.EndsWith("[folded]", StringComparison.Ordinal));
        var conditions = UrlCondition.Draw(_dice, _present, [.. UrlPaths, .. indexed]).FindAll(one => one.HasJsonForm);
        var where = ObjectOf(("$and", ArrayOf(conditions.Select(one => one.ToJson()).Append("{}"))));
        var expected = NaiveFilter.Ours.Select(_present, where);
        var query = $"?{string.Join('&', conditions)}&fields=serial";

        CompareIds(query, [], expected, await collection.Ask("GET", query), _present);
        CompareIds("_find", [("where", where)], expected, await collection.Post("_find", ("where", where)), _present);
    }

    public Task CheckAnyQuery() => _dice.Below(100) switch
    {
        < 56 => CheckList(DrawQuery(isPast: _dice.Chance(12))),
        < 76 => CheckFirstPages(DrawQuery(isPast: _dice.Chance(12))),
        < 82 => CheckTopGroups(DrawQuery(isPast: _dice.Chance(20))),
        < 92 => CheckAggregation(DrawQuery(isPast: _dice.Chance(20))),
        < 95 => CheckPatch(DrawQuery(isPast: false)),
        _ => CheckDeleteAndRestore(DrawQuery(isPast: false)),
    };

    private Query DrawQuery(bool isPast)
    {
        var documents = isPast ? _past : _present;
        var where = new FilterGenerator(_dice, documents, isPortable: false) { Indexes = indexes.Paths }.Filter();
        var indexed = indexes.Paths.SelectMany(paths => paths).Where(path => !path.EndsWith("[folded]", StringComparison.Ordinal));
        var inUrl = _dice.Chance(25) ? UrlCondition.Draw(_dice, documents, [.. UrlPaths, .. indexed, .. indexed]) : [];
        if (inUrl.Count > 0 && _dice.Chance(60))
        {
            where = "{}";
        }

        var selected = NaiveFilter.Ours.Select(documents, where).FindAll(document => inUrl.TrueForAll(one => one.Holds(document)));
        var filters = inUrl.Count == 0 ? null : Quote(string.Join('&', inUrl));
        return new([("where", where), ("filters", filters), ("at", isPast ? Quote(_moment) : null)], documents, selected);
    }

    private string DrawSort()
    {
        var paths = indexes.Paths.Count > 0 && _dice.Chance(70)
            ? _dice.Pick(indexes.Paths).Skip(_dice.Below(2)).Where(path => !path.Contains("[]", StringComparison.Ordinal))
            : _dice.Repeat(1, 2, () => _dice.Pick(SortPaths)).Distinct().OrderBy(path => path == ".id");
        return string.Join(',', paths.DefaultIfEmpty(".id").Select(path => _dice.Chance(40) ? $"-{path}" : path));
    }

    private async Task CheckList(Query query)
    {
        var sort = _dice.Chance(50) ? ".id" : DrawSort();
        var limit = $"{_dice.Pick(3, 10, 25, 1000, 1000)}";
        (string, string?)[] fields = [.. query.Fields, ("sort", Quote(sort)), ("limit", limit), ("fields", Quote("serial"))];
        var pages = await collection.Post("_find", fields);
        var expected = NaiveOrder.Sort(query.Selected, sort);
        if (NaiveOrder.IsRefusal(pages[^1], query.Selected, sort))
        {
            pages.RemoveAt(pages.Count - 1);
            expected = expected[..ItemsIn(pages).Count()];
        }

        if (pages.Count > 0)
        {
            CompareIds("_find", fields, expected, pages, query.Documents);
        }
    }

    private Task CheckFirstPages(Query query) =>
        new PageChecker(seed, _dice, collection, differences).Check(query.Fields, _dice.Chance(60) ? ".id" : DrawSort(), query.Selected);

    private async Task CheckTopGroups(Query query)
    {
        var aggregation = _dice.Pick(Array.FindAll(NaiveAggregation.All, one => one.Group.Length > 0));
        var path = aggregation.Sum;
        List<string> totals = ["count", $"sum.{path}", $"min.{path}", $"max.{path}", .. aggregation.Group.Select(one => $"by.{one}")];
        if (path == "serial")
        {
            totals.Add("avg.serial"); // equal averages of prices can be rounded to different lengths
        }

        var sort = _dice.Repeat(0, 4, () => _dice.Pick<string>(totals)).Distinct().Select(total => _dice.Pick("", "-") + total).ToList();
        var limit = _dice.Pick(1, 3, 10, 1000);
        (string, string?)[] fields =
        [
            .. query.Fields, ("group", ArrayOf(aggregation.Group.Select(Quote))),
            ("sum", Quote(path)), ("min", Quote(path)), ("max", Quote(path)), ("avg", Quote(path)),
            ("sort", sort.Count == 0 ? null : ArrayOf(sort.Select(Quote))), ("limit", $"{limit}"),
        ];
        var pages = await collection.Post("_summary", fields);
        var actual = pages is [{ Status: 200 }] ? NaiveAggregation.ReadTop(ItemsIn(pages)) : pages[0].Text;
        differences.Compare(Describe("_summary", fields), aggregation.ComputeTop(query.Selected, sort, limit), actual);
    }

    private async Task CheckAggregation(Query query)
    {
        var aggregation = _dice.Pick(NaiveAggregation.All);
        var group = ArrayOf(aggregation.Group.Select(Quote));
        (string, string?)[] fields = [.. query.Fields, ("group", group), ("sum", Quote(aggregation.Sum))];
        var pages = await collection.Post("_summary", fields);
        var actual = pages[^1].Status == 200 ? NaiveAggregation.Read(ItemsIn(pages)) : pages[^1].Text;
        differences.Compare(Describe("_summary", fields), aggregation.Compute(query.Selected), actual);
    }

    private async Task CheckPatch(Query query)
    {
        var fields = ChangeFields(query);
        var patched = await collection.Post("_patch", [.. fields, ("patch", """{"mark":true}""")]);
        var marked = await collection.Ask("GET", "?mark=true&fields=serial");
        CompareIds("_patch", fields, query.Selected, marked, _present);
        differences.Compare(Describe("_patch", fields), $"{query.Selected.Count}", $"{Total(patched, "patched")}");
        await collection.Write(_present);
    }

    /// <summary>The restore has a filter of its own, which applies to the deleted versions.</summary>
    private async Task CheckDeleteAndRestore(Query query)
    {
        var fields = ChangeFields(query);
        var deleted = await collection.Post("_delete", fields);
        CompareIds("what is left by _delete", fields, _present.Except(query.Selected), await ListAll(), _present);
        differences.Compare(Describe("_delete", fields), $"{query.Selected.Count}", $"{Total(deleted, "deleted")}");
        if (deleted.Select(page => page["Replica-At"]).FirstOrDefault(moment => moment is not null) is { } before)
        {
            var wanted = DrawQuery(isPast: false);
            (string, string?)[] restore = [("at", Quote(before)), .. ChangeFields(wanted)];
            (await collection.Post("_restore", restore))[^1].Is(200);
            var expected = _present.Except(query.Selected.Except(wanted.Selected));
            CompareIds("what is there after _restore", restore, expected, await ListAll(), _present);
        }

        await collection.Write(_present);
    }

    private (string, string?)[] ChangeFields(Query query) => [.. query.Fields, ("all", "true"), ("limit", _dice.Chance(30) ? "20" : null)];

    private Task<List<TestResponse>> ListAll() => collection.Ask("GET", "?fields=serial");

    private void CompareIds(
        string route, (string, string?)[] fields, IEnumerable<SampleDocument> expected, List<TestResponse> pages, List<SampleDocument> all)
    {
        if (pages[^1].Status == 200)
        {
            differences.CompareIds(Describe(route, fields), expected.Select(document => document.Id), IdsIn(pages), all);
        }
        else
        {
            differences.Compare(Describe(route, fields), "200", pages[^1].Text);
        }
    }

    private string Describe(string route, (string, string?)[] fields) => $"SEED={seed} {route} {ObjectOf(fields)}";

    /// <param name="Fields">The fields of the body that select documents.</param>
    /// <param name="Documents">All documents at the time that the query asks for.</param>
    private sealed record Query((string, string?)[] Fields, List<SampleDocument> Documents, List<SampleDocument> Selected);
}
