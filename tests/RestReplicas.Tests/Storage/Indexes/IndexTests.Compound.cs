using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Indexes;

// Indexes on several paths, and searches in the keys of indexes.
public sealed partial class IndexTests
{
    [Theory]
    [InlineData("status,at", "status=open", "-at", "d0950 d0900 d0850")]
    [InlineData("status,at", "status=paid", "-at", "d0999 d0998 d0997")]
    [InlineData("status,at", "status=open&at[gt]=100", "at", "d0150 d0200 d0250")]
    [InlineData("status,at", "status[in]=open,paid&at[lte]=901", "-at", "d0901 d0900 d0899")]
    [InlineData("status,at", "status=open&at=50", "", "d0050")]
    [InlineData("status,at", "", "status,at", "d0000 d0050 d0100")]
    [InlineData("status,at", "", "-status,-at", "d0999 d0998 d0997")]
    [InlineData("status,at", "", "status,-at", "d0950 d0900 d0850")]
    [InlineData("status,at", "", "-status,at", "d0001 d0002 d0003")]
    [InlineData("status", "", "status,-.id", "d0950 d0900 d0850")]
    [InlineData("at", "", "-at,status", "d0999 d0998 d0997")]
    [InlineData("tags[],at", "tags[contains]=t7", "-at", "d0997 d0987 d0977")]
    [InlineData("status,tags[],at", "status=paid&tags[][in]=t7,x7", "-at", "d0997 d0987 d0977")]
    [InlineData("status,g,at,.updatedAt", "status=paid&g=1", "-at,.updatedAt", "d0999 d0997 d0995")]
    public async Task A_list_served_by_a_compound_index_reads_only_the_rows_of_its_page(
        string paths, string filters, string sort, string ids)
    {
        await RunAndFill([Index("i", paths), .. Enumerable.Range(0, 1000).Select(Order)]);

        var query = Query(sort, filters) with { Limits = new(Documents: 3, Rows: 5, long.MaxValue) };
        var page = Assert.IsType<QueryResult.Page>(World.Reader.List(query, Cancelled).Result);

        Assert.Equal(ids, IdsOf(page));
        Assert.Equal("i", page.Cost.Index);
        Assert.InRange(page.Cost.Rows, page.Items.Count, 4);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_list_uses_the_index_that_serves_its_filters_best()
    {
        Command[] indexes = [Index("a", "at"), Index("b", "status"), Index("c", "status,at"), Index("d", "name")];
        await RunAndFill([.. indexes, .. Enumerable.Range(0, 1000).Select(Order)]);

        Assert.Equal(new QueryCost(3, "c"), Page(World, "-at", "status=open", limit: 3).Cost);
        Assert.Equal(new QueryCost(1, "d"), Page(World, "-at", "status=paid&name=Müller 7", limit: 3).Cost);
        Assert.Equal(new QueryCost(1, "d"), Page(World, "", "status=paid&name=Müller 7", limit: 3).Cost);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_selective_filter_is_preferred_to_an_index_that_only_provides_the_sort_order()
    {
        await RunAndFill([Index("a", "at"), Index("b", "status"), Index("c", "tags[]"), .. Enumerable.Range(0, 1000).Select(Order)]);

        var sorted = Query("status,g", "tags[]=t7") with { Limits = new(Documents: 2, Rows: 200, long.MaxValue) };
        Assert.Equal(new QueryCost(100, "c"), Assert.IsType<QueryResult.Page>(World.Reader.List(sorted, Cancelled).Result).Cost);
        Assert.Equal(new QueryCost(2, Index: null), Page(World, "at,.id", ".id[in]=d0990,d0991").Cost);
        Assert.Equal(new QueryCost(10, Index: null), Page(World, "-.id", "status=paid&.id[prefix]=d001").Cost);
    }

    [Fact]
    public async Task A_substring_search_scans_any_number_of_index_keys_unless_they_are_limited()
    {
        await RunAndFill([Index("i", "status,name"), .. Enumerable.Range(0, 1000).Select(Order)]);
        var query = Query("", "status=paid&name[contains]=999");
        var limits = new QueryLimits(5, Rows: 10, Bytes: null);

        Assert.Equal(new QueryCost(1, "i"), World.Reader.List(query with { Limits = limits }, Cancelled).Result.Cost);
        Assert.Equal(QueryStop.ScanLimit, World.Reader.List(query with { Limits = limits with { Keys = 900 } }, Cancelled).Result.Stop);
    }

    [Fact]
    public async Task An_index_works_on_a_path_whose_canonical_form_exceeds_the_length_limit_for_clients()
    {
        var name = string.Concat(Enumerable.Repeat("a-", 100));
        await RunAndFill([Index("i", FieldPath.Of(name).Text), Put("a", $$"""{"{{name}}":1}""")]);

        Assert.Equal(new QueryCost(1, "i"), Page(World, "", $"{name}=1").Cost);
    }

    [Theory]
    [InlineData("name", "name[like]=ULLER 77", "", 11)]
    [InlineData("name[]", "name[like]=ULLER 77", "-at", 11)]
    [InlineData("name", "name[contains]=üller 77", "-.id", 11)]
    [InlineData("name", "name[like]=uller 7&name[like]=79", "", 12)]
    [InlineData("status,name", "status=paid&name[like]=uller 75", "", 10)]
    [InlineData("at,name", "name[like]=uller 77", "", 11)]
    [InlineData("tags[]", "tags[like]=none", "", 0)]
    public async Task An_indexed_substring_search_reads_only_the_matching_documents(string paths, string filters, string sort, int found)
    {
        await RunAndFill([Index("i", paths), .. Enumerable.Range(0, 1000).Select(Order)]);

        var page = Page(World, sort, filters);

        Assert.Equal(found, page.Items.Count);
        Assert.Equal(new QueryCost(found, "i"), page.Cost);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(ClusterLevel.Instants)]
    [InlineData(ClusterLevel.Newest)]
    public async Task A_search_in_several_fields_uses_each_fields_index_and_finds_arrays_and_long_strings(int level)
    {
        World = new(level: level);
        Command[] special =
        [
            Put("array", """{"name":["x","a needle"]}"""),
            Put("long", $$"""{"name":"{{new string('x', 300)}} needle"}"""),
            Put("other", """{"status":"Needle"}"""),
            Put("time", """{"name":"2026-12-22T10:30:00+01:00"}"""),
        ];
        await RunAndFill([Index("i", "name"), Index("j", "status"), .. special, .. Enumerable.Range(0, 300).Select(Order)]);

        var page = Page(World, "", "[name,status][like]=needle");

        Assert.Equal("array long other", IdsOf(page));
        Assert.Equal(new QueryCost(4, "i, j"), page.Cost);
        Assert.Equal("time", IdsOf(Page(World, "", "name[contains]=10:30:00+01")));
        Assert.Null(Page(World, "", "[name,at][like]=needle").Cost.Index);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_substring_search_switches_from_a_document_scan_to_the_index_only_if_the_first_documents_do_not_fill_the_page()
    {
        var late = Enumerable.Range(0, 150).Select(i => Put($"e{i:D3}", """{"name":"urgent"}"""));
        await RunAndFill([Index("i", "name"), .. Enumerable.Range(0, 800).Select(Order), .. late]);

        Assert.Equal(new QueryCost(1, Index: null), Page(World, "", "name[like]=muller", limit: 1).Cost);
        Assert.Equal("e000", IdsOf(Page(World, "", "name[like]=urgent", limit: 1)));
        Assert.Equal(new QueryCost(124 + 1, "i"), Page(World, "", "name[like]=urgent", limit: 1).Cost);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_search_finds_the_right_document_if_an_index_entry_points_to_the_wrong_row()
    {
        await RunAndFill([Index("i", "name"), .. Enumerable.Range(0, 200).Select(Order)]);
        World.Tamper("UPDATE index_entries SET document = document + 1 WHERE id = 'd0177'");

        Assert.Equal("d0177", IdsOf(Page(World, "", "name[like]=muller 177")));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_time_limit_ends_a_filtered_page_with_a_cursor_and_refuses_an_unindexed_sort()
    {
        var text = new string('x', 100_000);
        await World.RunAll([.. Enumerable.Range(0, 20).Select(i => Put($"d{i:D2}", $$"""{"n":{{i}},"text":"{{text}}{{i}}"}"""))]);
        var costly = Query("", "text[contains]=19");
        var limits = costly.Limits with { Time = TimeSpan.Zero };

        var pages = new List<QueryResult.Page>();
        do
        {
            var query = costly with { Limits = limits, After = pages.LastOrDefault()?.Next };
            pages.Add(Assert.IsType<QueryResult.Page>(World.Reader.List(query, Cancelled).Result));
        }
        while (pages[^1].Next is not null);

        Assert.InRange(pages.Count, 2, 3);
        Assert.Equal(["", "d19"], pages.Select(IdsOf).Distinct());
        var sorted = costly with { Limits = limits, Order = Query("n", "").Order };
        Assert.Equal(QueryStop.Time, Assert.IsType<QueryResult.NeedsIndex>(World.Reader.List(sorted, Cancelled).Result).Stop);
        var counted = costly with { Limits = limits, IsCounted = true };
        Assert.Equal(new MatchCount(0, IsExact: false), ((QueryResult.Page)World.Reader.List(counted, Cancelled).Result).Count);
        Assert.Equal("d19", IdsOf((QueryResult.Page)World.Reader.List(Query("n", "n=19") with { Limits = limits }, Cancelled).Result));
    }

    private static string IdsOf(QueryResult.Page page) => string.Join(' ', page.Items.Select(item => item.Id));

    private static Command Order(int i) => Put(
        $"d{i:D4}",
        $$"""{"status":"{{(i % 50 == 0 ? "open" : "paid")}}","at":{{i}},"g":{{i % 2}},"name":"Müller {{i}}","""
            + $$""" "tags":["t{{i % 10}}","x{{i % 10}}"]}""");
}
