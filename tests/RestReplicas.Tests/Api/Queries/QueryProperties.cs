using FsCheck;
using FsCheck.Fluent;
using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Indexes;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;
using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;
using RestReplicas.Tests.Storage;
using ListPage = RestReplicas.Storage.Queries.QueryResult.Page;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>What holds for all lists, tried on many.</summary>
public class QueryProperties
{
    /// <summary>A string as long as the prefix that sorting compares.</summary>
    private static readonly string Long = new('l', 255);

    private static readonly string[] Values =
    [
        $"[\"{Long}a\",\"{Long}b\",\"b\",\"b\"]", $"[{string.Join(',', Enumerable.Range(0, 40))},\"a\"]",
        $"\"{Long}\"", $"\"{Long}a\"", $"\"{Long}b\"", $"\"{Long[1..]}m\"",
        "0", "-0.0", "1", "1.0", "10", "9", "-3", "2.5", "1e1", "12345678901234567890.5", "null", "true", "false", "\"\"", "\"a\"", "\"ab\"", "\"b\"", "\"1\"", "\"10\"",
        "\"true\"", "\"é\"", "\"E\u0301A\"", "\"Müß\"", "\"MUSS\"", "\"mu\u0308\"", "\"ıłØ\"", "\"ILO\"", "\"İ\"", "\"\\ud83d\\ude00\"", "\"\uffee\"", "[]", "[1,\"a\"]", "{}", "{\"a\":1}", "{\"a\":\"b\",\"b\":2}",
    ];

    /// <summary>The values as clients write them in filters.</summary>
    private static readonly string[] Literals = [.. Values.Where(v => v[0] is not ('[' or '{') && v != "\"\"").Select(Bare)];

    private static readonly string[] Paths = ["a", "b", "c", "a.a", "b.a", "b.0", "b.1", "c.b"];

    private static readonly string[] FilterPaths = [.. Paths, "a[]", "b[]", "[a,b]"];

    private static readonly string[] Relations = ["eq", "ne", "gt", "gte", "lt", "lte", "in", "prefix", "contains", "like", "exists"];

    private static readonly Gen<string> Documents = DocumentsOf(Gen.Elements(Values));

    private static readonly Gen<(string Path, string Relation, string Value)> Filters = FiltersOf(Gen.Elements(Literals));

    /// <summary>Times in various formats, so close together that their order as strings differs from their order in time.</summary>
    private static readonly Gen<string> Times =
        from day in Gen.Elements("2026-12-31", "2027-01-01", "2027-01-02", "2026-11-05", "2027-02-28")
        from separator in Gen.Elements('T', 'T', ' ')
        from hour in Gen.Elements("00:00:00", "00:30:00", "12:00:00", "23:30:00", "23:59:59")
        from fraction in Gen.Elements("", "", ".0", ".5", ".500", ".1234567")
        from zone in Gen.Elements("Z", "Z", "+00:00", "+01:00", "-05:00", "-03:30", "+05:45", "+14:00", "-11:00", "", "+01", "-05", "+0545",
            "+09:00[Asia/Tokyo]", "-11:00[Pacific/Niue][u-ca=roc]", "Z[UTC]")
        from length in Gen.Elements(4, 7, 10, 16, 19, 99, 99, 99, 99, 99, 99, 99)
        select $"{day}{separator}{hour}{fraction}{zone}" is var text && length < text.Length ? text[..length] : text;

    private static readonly Gen<string> Sorts =
        from paths in Gen.Elements(Paths).ArrayOf(2)
        from many in Gen.Choose(0, 2)
        from down in Gen.Choose(0, 3)
        from id in Gen.Elements("", "", ".id", "-.id")
        select string.Join(',', paths.Distinct().Take(many).Select((path, i) => (down & (1 << i)) != 0 ? "-" + path : path).Append(id).Where(path => path.Length > 0));

    /// <summary>Each of these limits may end a page. A list that is sorted without an index is read whole, or refused.</summary>
    private static readonly Gen<QueryLimits> Limits =
        from documents in Gen.Choose(1, 60)
        from rows in Gen.Choose(1, 200)
        from read in Gen.Choose(1, 5000)
        from shown in Gen.Choose(1, 1000)
        select new QueryLimits(documents, rows, read, shown);

    [Fact, Tier(Tier.Full)]
    public void Filters_match_the_same_documents_as_the_reference_implementation() =>
        Prop.ForAll(
            (from document in Documents from filter in Filters select (document, filter)).ToArbitrary(),
            tried => FilterEvaluator.Holds([Parse(tried.filter)], new("x", default, 0, System.Text.Encoding.UTF8.GetBytes(tried.document)))
                == ConditionOf(tried.filter).Holds(SampleDocument.Parse("x", tried.document)))
        .CheckWithSeed(5000);

    [Theory, Tier(Tier.Full)]
    [InlineData]
    [InlineData("a", "b", "b.a")]
    [InlineData("a", "a.a", "b.0", "b.1", "c.b")]
    [InlineData("a[]", "b[]")]
    [InlineData("a[]", "b", ".updatedAt")]
    [InlineData("a,b", "b,a", "c")]
    [InlineData("a,b,c", "c,b.0,a,b")]
    [InlineData("a[],b", "a,b[],c", "c,a[]")]
    public async Task Paged_lists_equal_the_reference_implementation_with_and_without_indexes(params string[] indexed)
    {
        using var world = new StoreWorld();
        var documents = Documents.Draw(120).Select((body, i) => (Id: $"d{i * 37 % 120:D3}", Body: body)).ToList();
        await world.RunAll([.. documents.Take(60).Select(d => StoreWorld.Put(d.Id, d.Body)), .. documents.Take(30).Select(d => StoreWorld.Put(d.Id))]);
        await world.RunAll([.. indexed.Select(path => new Command(null, [new Change.PutIndex("things", IndexPaths.Parse(path)!.SuggestName() + path.Length, path)]))]);
        await world.RunAll([.. documents.Select(d => StoreWorld.Put(d.Id, d.Body))]);
        await Eventually.Holds(() => world.Reader.Indexes("things").Indexes.All(i => i.Progress is null));

        Compare(world, documents, Filters, ClusterLevel.Newest);
        foreach (var paths in indexed.Where(paths => !paths.StartsWith('.')))
        {
            CompareLists(world, documents, ListsOf(paths.Split(',')), ClusterLevel.Newest, tries: 150);
        }
    }

    [Fact]
    public void Search_normalization_removes_all_combining_accents_and_keeps_the_adjacent_code_points() =>
        Assert.Equal("\u02ff\u0371", FoldedText.Of(string.Concat(Enumerable.Range(0x2FF, 0x72).Select(letter => (char)letter))));

    [Theory]
    [InlineData("2026-12-22T00:00:00Z", "2026-12-22T00:00:00\0")]
    [InlineData("2026-12-22t00:00:00.000z", "2026-12-22T00:00:00\0")]
    [InlineData("2026-12-22 01:30:07.120+01:00", "2026-12-22T00:30:07.12\0")]
    [InlineData("2026-12-22T00:00Z", "2026-12-22T00:00:00\0")]
    [InlineData("2016-12-31T15:59:60-08:00", "2016-12-31T23:59:60\0")]
    [InlineData("2026-12-22T00:00:00-03:30", "2026-12-22T03:30:00\0")]
    [InlineData("2024-02-29T00:00:00+00:01", "2024-02-28T23:59:00\0")]
    [InlineData("2026-12-22 10:00-11:00")] // a part of that day
    [InlineData("2026-12-22T00:00:00")]
    [InlineData("2026-12-22T00:00:00 01:00")]
    [InlineData("2026-12-22T00:00:00+0100", "2026-12-21T23:00:00\0")]
    [InlineData("2026-12-22 10:30:00+01", "2026-12-22T09:30:00\0")]
    [InlineData("2026-12-22 10:30:00.250-0330", "2026-12-22T14:00:00.25\0")]
    [InlineData("2027-03-01T09:00:00+09:00[Asia/Tokyo]", "2027-03-01T00:00:00\0")]
    [InlineData("2027-03-01T09:00+09:00[!Asia/Tokyo][u-ca=japanese]", "2027-03-01T00:00:00\0")]
    [InlineData("2027-03-01T00:00:00.123456789-03:00[America/Argentina/ComodRivadavia]", "2027-03-01T03:00:00.123456789\0")]
    [InlineData("2027-03-01T09:00:00[Asia/Tokyo]")]
    [InlineData("2027-03-01T09:00:00Z[1]")]
    [InlineData("2027-03-01T09:00:00Z[job failed]")]
    [InlineData("2026-12-22T10:30-11")]
    [InlineData("2026-12-22T10:30+0100")]
    [InlineData("2026-12-22 10:30:00+1")]
    [InlineData("2026-12-22 10:30:00+010")]
    [InlineData("2026-12-22 10:30:00+24")]
    [InlineData("2026-12-22 10:30:00+0160")]
    [InlineData("2026-12-22T00:00:00.Z")]
    [InlineData("2026-12-22T00:00:00.5xZ")]
    [InlineData("2026-02-29T00:00:00Z")]
    [InlineData("2026-12-22T24:00:00Z")]
    [InlineData("2026-12-22T00:00:00+01:60")]
    [InlineData("0001-01-01T00:00:00+01:00")]
    [InlineData("9999-12-31T23:59:59-01:00")]
    [InlineData("2026-12-22T00:00:00.00000000000000000000000000000000000000000000000000Z")]
    public void Only_a_valid_timestamp_with_an_offset_is_normalized_to_a_UTC_instant(string text, string? moment = null)
    {
        var key = ValueKey.OfString(System.Text.Encoding.UTF8.GetBytes(text));

        var instant = InstantKey.Of(key, Collations.Newest);

        Assert.Equal(moment ?? text, System.Text.Encoding.UTF8.GetString(ValueKey.TextOf(instant)));
        Assert.Equal(ValueKey.OfMember(instant), InstantKey.Of(ValueKey.OfMember(key), Collations.Newest));
    }

    /// <summary>An upgrade moves them in indexes in the background, and lists and writes go on meanwhile.</summary>
    [Theory, Tier(Tier.Extended)]
    [InlineData(ClusterLevel.First, ClusterLevel.Instants)]
    [InlineData(ClusterLevel.First, ClusterLevel.UnicodeCollation)]
    [InlineData(ClusterLevel.Instants, ClusterLevel.ShortOffsets)]
    public async Task Timestamps_compare_as_instants_instead_of_strings_after_a_cluster_feature_level_upgrade_with_or_without_indexes(
        int before, int level)
    {
        var times = Gen.OneOf(Times, Times, Times, Gen.Elements(Literals.Where(text => !text.Contains(',')).ToArray()));
        var texts = times.Select(text => System.Text.Json.JsonSerializer.Serialize(text));
        var bodies = DocumentsOf(Gen.OneOf(texts, texts, texts.ArrayOf(3).Select(items => $"[{string.Join(',', items)}]"), Gen.Elements(Values)));
        var documents = bodies.Draw(150).Select((body, i) => (Id: $"d{i * 37 % 150:D3}", Body: body)).ToList();
        using var world = await StoreWorld.AtLevel(before);
        await world.RunAll([.. documents.Select(d => StoreWorld.Put(d.Id, d.Body)), Index("i", "a"), Index("j", "a[]"), Index("k", "b[]"), Index("l", "b.0"), Index("m", "missing")]);
        await Eventually.Holds(() => world.Reader.Indexes("things").Indexes.All(i => i.Progress is null));
        Compare(world, documents, FiltersOf(times), before);

        OpenWith(world, room: 0); // indexes wait for it
        await Eventually.Holds(() => world.IsLowOnSpace);
        await world.RaiseLevel(level);
        Assert.IsType<ListPage>(After("text"));
        Assert.IsType<ListPage>(After("", path: "missing", rows: 10)); // an index without times is in order, however many keys are equal
        Compare(world, documents, FiltersOf(times), level);
        documents = [.. documents.Skip(10).Zip(bodies.Draw(70).Cast<string?>().Concat(Enumerable.Repeat<string?>(null, 70)), (d, body) => (d.Id, body ?? d.Body))];
        await world.RunAll([.. documents.Take(70).Select(d => StoreWorld.Put(d.Id, d.Body)), .. Enumerable.Range(0, 10).Select(i => StoreWorld.Delete($"d{i * 37 % 150:D3}"))]);
        Compare(world, documents, FiltersOf(times), level);

        OpenWith(world, room: long.MaxValue);
        await world.RunAll([Index("i2", "a"), Index("j2", "a[]"), Index("k2", "b[]"), Index("l2", "b.0"), Index("m2", "missing")]);
        await Eventually.Holds(() => world.Query("SELECT count(*) FROM index_contents WHERE state <> 2").Single() == 0);
        Compare(world, documents, FiltersOf(times), level);
        Assert.Equal(0, world.Query("SELECT count(*) FROM (SELECT key, id FROM index_entries e JOIN indexes USING (number) GROUP BY path, key, id HAVING count(*) <> 2)").Single());

        await world.RunAll([Index("n", "a,b"), Index("o", "b[],a")]);
        await Eventually.Holds(() => world.Reader.Indexes("things").Indexes.All(i => i.Progress is null));
        CompareLists(world, documents, Gen.OneOf(ListsOf(["a", "b"], times), ListsOf(["b[]", "a"], times)), level, tries: 100);
        Assert.Empty(world.Damage);

        static Command Index(string name, string path) => new(null, [new Change.PutIndex("things", name, path)]);

        QueryResult After(string text, string path = "c", int rows = 1000) => world.Reader.List(
            new("things", [], new([new(FieldPath.Of(path), Descending: path != "c")]), new([ValueKey.OfString(System.Text.Encoding.UTF8.GetBytes(text))], "d")) { Limits = new(1, rows, long.MaxValue) },
            TestContext.Current.CancellationToken).Result;
    }

    [Fact, Tier(Tier.Full)]
    public async Task Lists_equal_the_reference_implementation_before_during_and_after_the_conversion_of_indexes()
    {
        const int Level = ClusterLevel.UnicodeCollation;
        var texts = Times.Select(text => System.Text.Json.JsonSerializer.Serialize(text));
        var nested = from text in texts from form in Gen.Elements("""{"a":@}""", """[{"a":@},{}]""", "[@]") select form.Replace("@", text);
        var bodies = DocumentsOf(Gen.OneOf(texts, texts, nested, nested, Gen.Elements("null", "1", "[]")));
        var documents = bodies.Draw(120).Select((body, i) => (Id: $"d{i:D3}", Body: body)).ToList();
        string[] indexes = ["a", "b.a", "c,a", "b[].a,c", "a.a,c"];
        using var world = await StoreWorld.AtLevel(Level - 1);
        await world.RunAll([.. documents.Select(d => StoreWorld.Put(d.Id, d.Body)), .. Define("old")]);
        await Eventually.Holds(() => CountIndexes(state: 2) == indexes.Length);
        CompareAll(Level - 1);

        OpenWith(world, room: 0); // indexes wait for it
        await Eventually.Holds(() => world.IsLowOnSpace);
        await world.RaiseLevel(Level);
        documents = [.. documents.Take(40).Zip(bodies.Draw(40), (d, body) => (d.Id, body)), .. documents.Skip(40)];
        await world.RunAll([.. documents.Take(40).Select(d => StoreWorld.Put(d.Id, d.Body))]);
        CompareAll(Level);
        Assert.Equal(indexes.Length, CountIndexes(state: 3));

        OpenWith(world, room: long.MaxValue);
        await Eventually.Holds(() => CountIndexes(state: 2) == indexes.Length);
        CompareAll(Level);
        await world.RunAll([.. Define("new")]);
        await Eventually.Holds(() => CountIndexes(state: 2) == 2 * indexes.Length);
        Assert.Empty(world.Query("SELECT 1 FROM index_entries JOIN indexes USING (number) GROUP BY path, key, id HAVING count(*) <> 2"));
        Assert.Empty(world.Damage);

        IEnumerable<Command> Define(string name) =>
            indexes.Select((paths, i) => new Command(null, [new Change.PutIndex("things", $"{name}{i}", paths)]));

        long CountIndexes(int state) => world.Query($"SELECT count(*) FROM index_contents WHERE state = {state}").Single();

        void CompareAll(int level)
        {
            Compare(world, documents, FiltersOf(Times), level);
            CompareLists(world, documents, Gen.OneOf(indexes.Select(paths => ListsOf(paths.Split(','), Times))), level, tries: 200);
        }
    }

    private static void OpenWith(StoreWorld world, long room)
    {
        world.Storage.Dispose();
        world.Data.Copies.FreeBytes = () => room;
        world.OpenStore();
    }

    /// <summary>Compares lists of the world with those of the plainest rules.</summary>
    private static void Compare(StoreWorld world, List<(string Id, string Body)> documents, Gen<(string Path, string Relation, string Value)> filters, int level)
    {
        var any = from some in filters.ArrayOf(2) from many in Gen.Choose(0, 2) from sort in Sorts from limits in Limits select (filters: some.Take(many).ToList(), sort, limits);

        // One index can serve both the filter and the sort, and a page may end in any of the filter's ranges.
        var alike = from filter in filters
                    from others in filters.Where(other => other.Relation == "in").ArrayOf(3)
                    from isList in Gen.Elements(false, true)
                    from sort in Gen.Elements("a", "-a")
                    from limits in Limits
                    let only = isList ? ("a", "in", string.Join(',', others.Select(other => other.Value))) : filter with { Path = "a" }
                    select (filters: new List<(string Path, string Relation, string Value)> { only }, sort, limits: limits with { Documents = 1 + (limits.Documents % 5) });
        var lists = Gen.OneOf(any, any, any, alike).Select(list => new TriedList(list.filters, list.sort, list.limits));
        CompareLists(world, documents, lists, level, tries: 200);
    }

    private static void CompareLists(StoreWorld world, List<(string Id, string Body)> documents, Gen<TriedList> lists, int level, int tries)
    {
        var samples = documents.ConvertAll(document => SampleDocument.Parse(document.Id, document.Body));
        Prop.ForAll(
            lists.ToArbitrary(),
            tried =>
            {
                var matching = samples.Where(document => tried.Filters.All(filter => ConditionOf(filter).Holds(document, level)));
                var found = NaiveOrder.Sort(matching, tried.Sort, level);
                var (ids, isRefused) = Walk(world, tried.Filters, tried.Sort, tried.Limits);
                Assert.Equal(found.Take(isRefused ? ids.Count : found.Count).Select(d => d.Id), ids);
                var hasForeignBound = level < ClusterLevel.UnicodeCollation && tried.Filters.Exists(filter => filter.Value.EndsWith(']'));
                Assert.True(!isRefused || hasForeignBound || NaiveOrder.HasTwins(found, tried.Sort));
            })
        .CheckWithSeed(tries);
    }

    /// <summary>
    /// Lists that an index serves: many values for its first paths, any filters on the next, and a sort by the following.
    /// </summary>
    private static Gen<TriedList> ListsOf(string[] paths, Gen<string>? literals = null)
    {
        var values = literals ?? Gen.Elements(Literals);
        var searches = from part in Gen.Elements("a", "u", "1", "l", "0")
                       from relation in Gen.Elements("like", "contains")
                       select (Path: "", Relation: relation, Value: part);
        return from fixedPaths in Gen.Choose(0, paths.Length)
               from lists in values.ArrayOf(12).Select(items => string.Join(',', items)).ArrayOf(fixedPaths)
               from count in Gen.Elements(0, 0, 1, 1, 2)
               from others in Gen.OneOf(FiltersOf(values), searches).ArrayOf(count)
               from sortedFrom in Gen.Elements(fixedPaths, fixedPaths, fixedPaths, 0)
               from sortedPaths in Gen.Elements(0, 1, 2, 4, 4)
               from directions in Gen.Elements("", "-").ArrayOf(5)
               from last in Gen.Elements("", "", "", ".id", "c.b")
               from limits in Limits
               let next = paths[Math.Min(fixedPaths, paths.Length - 1)]
               let sorted = paths.Skip(sortedFrom).Take(sortedPaths).Append(last).Where(path => path != "" && !path.Contains(']'))
               select new TriedList(
                   [.. lists.Select((list, i) => (paths[i], "in", list)), .. others.Select(other => other with { Path = next })],
                   string.Join(',', sorted.Take(QueryOrder.MaxPaths).Select((path, i) => directions[i] + path)),
                   limits with { Documents = 1 + (limits.Documents % 12) });
    }

    private static Gen<string> DocumentsOf(Gen<string> values) =>
        from members in values.ArrayOf(3)
        from shape in Gen.Choose(0, 7)
        select "{" + string.Join(',', members.Select((value, i) => $"\"{"abc"[i]}\":{value}").Where((_, i) => (shape & (1 << i)) != 0)) + "}";

    private static Gen<(string Path, string Relation, string Value)> FiltersOf(Gen<string> values) =>
        from path in Gen.Elements(FilterPaths)
        from relation in Gen.Elements(Relations)
        from value in values
        from other in values
        select (path, relation, relation switch { "exists" => value.Length % 2 == 0 ? "true" : "false", "in" => $"{value},{other}", _ => value });

    /// <summary>Generates valid and invalid query strings.</summary>
    internal static Gen<string> QueryStrings()
    {
        var texts = Gen.OneOf(
            ArbMap.Default.GeneratorFor<string>(),
            Gen.Elements(Values),
            Gen.Elements(Paths),
            Gen.Elements("sort", "fields", "limit", "cursor", "a[in]", "a[gt]", "[", "]", "\\", "\"", "a[exists]", ",", "-", "%", "' OR 1=1 --", "a') FROM documents --"));
        return from names in texts.ArrayOf(4)
               from values in texts.ArrayOf(4)
               select "?" + string.Join('&', names.Zip(values).Select(p => $"{Escape(p.First)}={Escape(p.Second)}"));
    }

    [Fact, Tier(Tier.Full)]
    public void Any_query_string_yields_either_a_list_request_or_an_error()
    {
        Prop.ForAll(
            QueryStrings().ToArbitrary(),
            text =>
            {
                var request = new DefaultHttpContext().Request;
                request.QueryString = new(text);
                var query = new QueryStringReader(request);
                var list = QueryRequest.Read(query, "things", new());
                Assert.NotEqual(list is null, query.Finish() is null);
            })
        .CheckWithSeed(3000);
    }

    private static UrlCondition ConditionOf((string Path, string Relation, string Value) filter) =>
        new(filter.Path, filter.Relation, filter.Value);

    private static Filter Parse((string Path, string Relation, string Value) filter) =>
        UrlFilter.Parse($"{filter.Path}[{filter.Relation}]", filter.Value, FilterRules.OfQuery, out var fault) ?? throw new InvalidOperationException(fault);

    private static (List<string> Ids, bool IsRefused) Walk(
        StoreWorld world, List<(string Path, string Relation, string Value)> filters, string sort, QueryLimits limits)
    {
        var order = new QueryOrder([.. sort.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(p => new SortPath(FieldPath.Parse(p.TrimStart('-'), out _)!, p.StartsWith('-')))]);
        var seen = new List<string>();
        limits = order.IsById ? limits : limits with { Rows = 1000, Bytes = long.MaxValue };
        QueryPosition? after = null;
        do
        {
            var query = new DocumentQuery("things", [.. filters.Select(Parse)], order, after) { Limits = limits };
            ListPage page;
            try
            {
                page = Assert.IsType<ListPage>(world.Reader.List(query, TestContext.Current.CancellationToken).Result);
            }
            catch (RefusedQueryException)
            {
                return (seen, true);
            }

            seen.AddRange(page.Items.Select(item => item.Id));
            Assert.InRange(page.Items.Count, page.Next is null || order.IsById ? 0 : 1, limits.Documents);
            Assert.InRange(page.Items.Skip(1).Sum(item => item.Body.Length), 0, limits.PageBytes);
            Assert.InRange(page.Items.Select(item => item.Body.Length).Order().SkipLast(1).Sum(), 0, limits.Bytes!.Value); // any of them may have been the last that was read
            after = page.Next is null ? null : Cursor.Read(Cursor.After(page.Next, "q"u8), "q"u8);
        }
        while (after is not null);

        return (seen, false);
    }

    private sealed record TriedList(List<(string Path, string Relation, string Value)> Filters, string Sort, QueryLimits Limits)
    {
        public override string ToString() => $"{string.Join('&', Filters)} sort={Sort} {Limits}";
    }

    /// <summary>Unquotes a JSON string, because clients write strings without quotes.</summary>
    private static string Bare(string json) => json.StartsWith('"') ? System.Text.Json.JsonSerializer.Deserialize<string>(json)! : json;

    /// <summary>Escapes a string, and replaces unpaired surrogates, which a URL cannot hold.</summary>
    private static string Escape(string? text) => Uri.EscapeDataString(System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(text ?? "")));
}
