using RestReplicas.Model.Filters;
using RestReplicas.Model.Indexes;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Queries.Planning;

namespace RestReplicas.Tests.Storage.Queries;

/// <summary>A filter, a sort, indexes and counts give a sequence of plans. Each collection has a million documents.</summary>
public sealed class QueryPlannerTests
{
    private const long Documents = 1_000_000;
    private const int PageSize = 100;

    /// <summary>A plan that reads in order is repeated with twice the rows each time, so only the first plans are compared.</summary>
    private const int ComparedPlans = 4;

    /// <param name="filters">As in a URL.</param>
    /// <param name="indexes">The paths of each index, and the number of its entries that the filters allow.</param>
    /// <param name="plans">Each with its index, and with the number of documents after which it gives way to the next plan.</param>
    [Theory]
    [InlineData("", "", "n=1000000", "ByIds")]
    [InlineData(".id=a", "n", "n=1000000", "ByIds")]
    [InlineData("n=1", "", "", "ByIds")]
    [InlineData("n=1", "", "n=900000", "InOrder n")]
    [InlineData("", "n", "", "WholeTable ascending")]
    [InlineData("", "-n", "", "WholeTable descending")]
    [InlineData("", "-n", "n=1000000", "InOrder n")]
    [InlineData("", "n,m", "n=1000000", "PartlyInOrder n")]
    [InlineData("s=open", "-at", "s,at=900000 at=1000000", "InOrder s,at")]
    [InlineData("s=open", "at", "s=333333", "Unordered s")]
    [InlineData("s=open", "at", "s=333334", "WholeTable ascending")]
    [InlineData("s=open&c=7", "at", "s=5000 c=50", "Unordered c")]
    [InlineData("s=open", "at", "s=10000 at=1000000", "Unordered s; InOrder at 400; InOrder at 800; InOrder at 1600")]
    [InlineData("s=open", "at", "s=10001 at=1000000", "InOrder at 400; InOrder at 800; InOrder at 1600; InOrder at 3200")]
    [InlineData("n[gt]=1", "", "n=100", "Unordered n; ByIds 400; Unordered n; ByIds 800")]
    [InlineData("n[gt]=1", "", "n=101", "Search n; ByIds 400; Search n; ByIds 800")]
    [InlineData("name[like]=ann", "", "name=1000000", "Search name 2000; ByIds 400; ByIds 800; ByIds 1600")]
    public void A_page_gets_these_plans_in_turn(string filters, string sort, string indexes, string plans)
    {
        var planner = new QueryPlanner(Query(filters, sort), Facts(indexes));

        Assert.Equal(plans, Describe(planner.PlanPage().InTurn.Take(ComparedPlans)));
    }

    [Fact]
    public void Reading_in_order_gives_way_to_an_index_once_it_has_cost_half_as_much()
    {
        var plans = new QueryPlanner(Query("s=open", "at"), Facts("s=20000 at=1000000")).PlanPage().InTurn;

        Assert.Equal("InOrder at 6400; InOrder at 12800; Unordered s", Describe(plans.Skip(4).Take(3)));
    }

    [Fact]
    public void Reading_in_order_never_gives_way_to_an_index_that_has_most_documents()
    {
        var plans = new QueryPlanner(Query("s=open", "at"), Facts("s=500001 at=1000000")).PlanPage().InTurn.ToList();

        Assert.All(plans, plan => Assert.IsType<QueryPlan.InOrder>(plan));
        Assert.Equal("InOrder at 409600; InOrder at", Describe(plans[^2..]));
    }

    [Theory]
    [InlineData("s=open", "s=10000", "InOrder s; Search s; Search s; Search s")]
    [InlineData("s=open", "s=900000", "InOrder s 10000; ByIds")]
    [InlineData("s=open", "", "ByIds")]
    public void An_aggregation_gets_these_plans_in_turn(string filters, string indexes, string plans)
    {
        var planner = new QueryPlanner(Query(filters, sort: ""), Facts(indexes));

        Assert.Equal(plans, Describe(planner.PlanAggregation().InTurn.Take(ComparedPlans)));
    }

    [Theory]
    [InlineData(false, true, null)]
    [InlineData(true, false, "n")]
    public void An_index_that_is_incomplete_or_damaged_is_not_used(bool isIncomplete, bool isDamaged, string? unfinished)
    {
        var facts = Facts("n=1000000", isIncomplete ? IndexState.Clearing : IndexState.Complete, isDamaged);
        var planner = new QueryPlanner(Query(filters: "", sort: "n"), facts);

        Assert.Equal("WholeTable ascending", Describe(planner.PlanPage().InTurn));
        Assert.Equal(unfinished, planner.FindUnfinishedIndex());
    }

    [Fact]
    public void A_list_without_a_filter_and_a_sort_reads_no_facts()
    {
        var facts = Facts("n=1");

        _ = new QueryPlanner(Query(filters: "", sort: ""), facts).PlanPage().InTurn.ToList();

        Assert.False(facts.Indexes.IsValueCreated || facts.Documents.IsValueCreated || facts.Table.IsValueCreated);
    }

    private static DocumentQuery Query(string filters, string sort)
    {
        var pairs = filters.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(filter => filter.Split('='));
        var paths = sort.Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(path => new SortPath(FieldPath.Of(path.TrimStart('-')), Descending: path[0] == '-'));
        return new("things", [.. pairs.Select(pair => UrlFilter.Parse(pair[0], pair[1], FilterRules.OfQuery, out _)!)], new([.. paths]), After: null)
        {
            Limits = new(PageSize, Rows: null, Bytes: null),
        };
    }

    private static CollectionFacts Facts(string indexes, IndexState state = IndexState.Complete, bool isDamaged = false)
    {
        var entries = indexes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(index => index.Split('='))
            .ToDictionary(pair => pair[0], pair => long.Parse(pair[1], CultureInfo.InvariantCulture));
        var definitions = entries.Keys
            .Select((paths, number) => new IndexDefinition("things", paths, IndexPaths.Parse(paths)!, new(new(1), number), UpdatedAt: 0))
            .ToList();
        return new()
        {
            Indexes = new(() => definitions.ConvertAll(definition => new LocalIndex(definition, state, Documents) { IsFlat = true })),
            Distrusted = definitions.Where(_ => isDamaged).Select(definition => definition.Number).ToHashSet(),
            Documents = new(() => Documents),
            Table = new(() => new("things", From: 1, To: Documents + 1, IsDescending: false)),
            Count = (source, most) => entries[((SearchSource.OfIndex)source).Slice.Name] is var count && count <= most ? count : null,
            HasEntries = (_, _) => false,
        };
    }

    private static string Describe(IEnumerable<QueryPlan> plans) => string.Join("; ", plans.Select(Describe));

    private static string Describe(QueryPlan plan)
    {
        object?[] words =
        [
            plan.GetType().Name,
            plan.IndexNames,
            plan is QueryPlan.WholeTable(ScanRange.OfNumbers rows) ? DirectionOf(rows) : null,
            plan.MaxRows < long.MaxValue ? plan.MaxRows : null,
        ];
        return string.Join(' ', words.OfType<object>());
    }

    private static string DirectionOf(ScanRange.OfNumbers rows) => rows.IsDescending ? "descending" : "ascending";
}
