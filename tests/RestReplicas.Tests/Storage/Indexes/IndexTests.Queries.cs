using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Indexes;

// What indexes are good for.
public sealed partial class IndexTests
{
    [Theory]
    [InlineData("n[gte]=5", "n", "by-n", 5)]
    [InlineData("n[gte]=5", "-n", "by-n", 5)]
    [InlineData("n[lt]=0", "n", "by-n", 0)]
    [InlineData("n[in]=7,3,200", "", "by-n", 3)]
    [InlineData("n=50", "", "by-n", 1)]
    [InlineData("n=50", "g", "by-n", 1)]
    [InlineData("n[gt]=95", "", "by-n", 4)]
    [InlineData("n[gt]=1&n[lt]=5", "-g", "by-n", 3)]
    [InlineData("g=1", "n", "by-n", 10)]
    [InlineData("n[gt]=5", "", null, 5)]
    [InlineData("g=1", "", null, 10)]
    [InlineData("g[prefix]=x", "", null, 100)]
    [InlineData(".id=d50", "", null, 1)]
    [InlineData(".id[in]=d70,d03,x", "", null, 2)]
    [InlineData(".id[gte]=d90&g=1", "", null, 10)]
    [InlineData(".id[prefix]=d4", "g", null, 10)]
    [InlineData(".id[lt]=d07", "-.id", null, 5)]
    [InlineData("n=50", "-.id", "by-n", 1)]
    public async Task A_list_chooses_the_query_plan_that_reads_the_fewest_rows(string filters, string sort, string? index, int rows)
    {
        await RunAndFill([Index("by-n", "n"), .. Enumerable.Range(0, 100).Select(i => Put($"d{i:D2}", $$"""{"n":{{i}},"g":{{i % 2}}}"""))]);

        var page = Page(World, sort, filters, limit: 5);

        Assert.Equal((index, true), (page.Cost.Index, page.Cost.Rows <= rows + 6));
        var naive = Enumerable.Range(0, 100).Where(i => Filters(filters).All(f => FilterEvaluator.Holds([f], new ListedDocument($"d{i:D2}", default, 0, Encoding.UTF8.GetBytes($$"""{"n":{{i}},"g":{{i % 2}}}""")))));
        var sorted = sort switch { "n" or "" => naive, "-n" => naive.Reverse(), "g" => naive.OrderBy(i => i % 2), "-.id" => naive.Reverse(), _ => naive.Reverse().OrderByDescending(i => i % 2) };
        Assert.Equal(sorted.Take(5).Select(i => $"d{i:D2}"), page.Items.Select(d => d.Id));
    }

    [Theory]
    [InlineData(IndexRows.Ascending, "SEARCH e USING PRIMARY KEY (number=? AND (key,id)>(?,?) AND key<?)")]
    [InlineData(IndexRows.Downwards, "SEARCH e USING PRIMARY KEY (number=? AND key>? AND (key,id)<(?,?))")]
    [InlineData(IndexRows.OneRow, "SEARCH e USING PRIMARY KEY (number=? AND key=? AND id=?)")]
    [InlineData(IndexRows.FirstKey, "SEARCH index_entries USING PRIMARY KEY (number=? AND key>? AND key<?)")]
    [InlineData(IndexRows.LastKey, "SEARCH index_entries USING PRIMARY KEY (number=? AND key>? AND key<?)")]
    [InlineData(KeySearch.Keys, "SEARCH index_entries USING PRIMARY KEY (number=? AND key>? AND key<?)")]
    [InlineData(EntryCounter.CountEntries, "SEARCH index_entries USING PRIMARY KEY (number=? AND (key,id)>(?,?) AND key<?)")]
    [InlineData(EntryCounter.SkipEntries, "SEARCH index_entries USING PRIMARY KEY (number=? AND (key,id)>(?,?) AND key<?)")]
    [InlineData(ScanRange.OfNumbers.Upwards, "SEARCH d USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)")]
    [InlineData(ScanRange.OfIds.Upwards, "SEARCH d USING INDEX sqlite_autoindex_documents_1 (collection=? AND id>? AND id<?)")]
    [InlineData(ScanRange.OfIds.Downwards, "SEARCH d USING INDEX sqlite_autoindex_documents_1 (collection=? AND id>? AND id<?)")]
    public async Task List_queries_use_SQLite_index_searches_without_table_scans_or_temporary_sorts(string sql, string search)
    {
        await World.Run(Put("a"));

        var plan = World.Explain(sql);

        Assert.Contains(search, plan);
        Assert.DoesNotContain(plan, step => step.Contains("TEMP B-TREE", StringComparison.Ordinal) || (step.StartsWith("SCAN", StringComparison.Ordinal) && !step.Contains("subquery", StringComparison.Ordinal)));
        Assert.All(plan.Where(step => step.Contains(" d ", StringComparison.Ordinal) && !step.Contains("autoindex", StringComparison.Ordinal)), step => Assert.Contains("USING INTEGER PRIMARY KEY", step, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_scan_limit_refuses_an_unindexed_sort_and_shortens_the_pages_of_an_unindexed_filter()
    {
        await World.RunAll([.. Enumerable.Range(0, 50).Select(i => Put($"d{i:D2}", $$"""{"n":{{i}}}"""))]);
        var limits = new QueryLimits(10, 20, long.MaxValue);

        Assert.Null(Assert.IsType<QueryResult.NeedsIndex>(World.Reader.List(Query("n", "") with { Limits = limits }, Cancelled).Result).Building);
        var (pages, found) = (0, new List<string>());
        QueryPosition? after = null;
        do
        {
            var page = Assert.IsType<QueryResult.Page>(World.Reader.List(Query("", "n[gt]=44") with { Limits = limits, After = after }, Cancelled).Result);
            Assert.InRange(page.Cost.Rows, 1, 20);
            found.AddRange(page.Items.Select(d => d.Id));
            (after, pages) = (page.Next, pages + 1);
        }
        while (after is not null);

        Assert.Equal(("d45 d46 d47 d48 d49", 3), (string.Join(' ', found), pages));

        await World.Run(Index("by-n", "n"));
        await Ready(World);
        Assert.IsType<QueryResult.Page>(World.Reader.List(Query("-n", "") with { Limits = limits }, Cancelled).Result);
        Assert.IsType<QueryResult.Page>(World.Reader.List(Query("g,n", "n[gt]=44") with { Limits = limits }, Cancelled).Result);
        Assert.IsType<QueryResult.NeedsIndex>(World.Reader.List(Query("g,n", "n[gt]=4") with { Limits = limits }, Cancelled).Result);
    }

    [Fact]
    public async Task Long_strings_are_found_through_an_index_that_stores_only_their_prefix()
    {
        var stem = new string('x', 300);
        await RunAndFill([Index("by-s", "s"), .. Enumerable.Range(0, 9).Select(i => Put($"d{i}", $$"""{"s":"{{stem}}{{i}}"}"""))]);

        foreach (var (filter, ids) in new[] { ($"s={stem}5", "d5"), ($"s[in]={stem}1,{stem}7", "d1 d7"), ($"s[gt]={stem}6", "d7 d8"), ($"s[prefix]={stem}", "d0 d1 d2 d3 d4 d5 d6 d7 d8"), ($"s[lt]={stem}", "") })
        {
            var page = Page(World, "none", filter);
            Assert.Equal((ids, "by-s"), (string.Join(' ', page.Items.Select(d => d.Id)), page.Cost.Index));
        }
    }

    [Theory]
    [InlineData("tags[contains]=t7", "", 10)]
    [InlineData("tags[contains]=t7", "-n", 10)]
    [InlineData("tags[]=t7&tags[]=x7", "n", 10)]
    [InlineData("tags[][in]=t7,x7", "", 10)]
    [InlineData("tags[][prefix]=t7", "n", 10)]
    [InlineData("tags[]=none", "", 0)]
    public async Task Array_elements_are_found_through_an_index(string filters, string sort, int found)
    {
        await RunAndFill([Index("by-tags", "tags[]"), .. Enumerable.Range(0, 100).Select(i => Put($"d{i:D2}", $$"""{"n":{{i}},"tags":["t{{i % 10}}","x{{i % 10}}"]}"""))]);

        var page = Page(World, sort, filters, limit: 50);

        Assert.Equal(("by-tags", found, found), (page.Cost.Index, page.Items.Count, (int)page.Cost.Rows));
        Assert.All(page.Items, item => Assert.EndsWith("7", item.Id, StringComparison.Ordinal));

        // Some documents lose the field, some gain it, and large arrays are found, too.
        await World.RunAll([Put("d07", """{"tags":["x1"]}"""), Delete("d17"), Put("d98", """{"tags":["t7","t7","x7"]}"""), Put("many", $$"""{"tags":[{{string.Join(',', Enumerable.Range(0, 50))}},"t7","x7"]}""")]);
        var changed = Page(World, sort, filters, limit: 50);
        Assert.Equal(found, changed.Items.Count);
        Assert.Equal(found == 0 ? [] : ["d98", "many"], changed.Items.Select(item => item.Id).Except(page.Items.Select(item => item.Id)).Order());
    }

    [Theory]
    [InlineData(".updatedAt")]
    [InlineData(".version")]
    public async Task An_index_on_updatedAt_or_version_lists_the_most_recently_written_documents_first(string path)
    {
        await World.RunAll([.. Enumerable.Range(0, 50).Select(i => Put($"d{i:D2}"))]);
        await RunAndFill([Index("by-age", path), Put("d20"), Put("d10", """{"n":1}"""), Delete("d49")]);
        await World.RunAll([Put("d30"), Put("new")]);

        var page = Page(World, "-" + path, "", limit: 6);

        Assert.Equal("new d30 d10 d20 d48 d47", string.Join(' ', page.Items.Select(d => d.Id)));
        Assert.Equal(("by-age", true), (page.Cost.Index, page.Cost.Rows <= 7));
        Assert.Equal(50, World.Query("SELECT count(*) FROM index_entries").Single());
    }
}
