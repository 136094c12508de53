using RestReplicas.Api.Errors;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Queries;

/// <summary>Refuses a query that has run, if the stored documents show that its result is not what the client means.</summary>
/// <param name="cost">The cost of the query.</param>
/// <param name="limits">The time and the pause for further searches.</param>
internal sealed class QueryCheck(QueryRequest list, QueryCost cost, QueryLimits limits, DocumentReader reader)
{
    /// <summary>A search reads as many documents as the query has, and at least so many.</summary>
    private const int MinRows = 10_000;

    /// <summary>The maximum number of paths to examine, because each takes a search.</summary>
    private const int MaxPaths = 4;

    /// <summary>The parameters of other APIs that are refused as filters on a field that no document has.</summary>
    private static readonly string[] ForeignNames = ["offset", "skip", "page", "avg"];

    private static readonly ValueTest IsSingle = new ValueTest.InRanges(
        [new KeyRange([(byte)ValueKey.Kind.False], [(byte)ValueKey.Kind.Array]), KeyRange.OfType(ValueKey.Kind.Object)]);

    private DocumentSample Sample => field ??= DocumentSample.Read(reader, list.Query, cost);

    /// <summary>Whether a page may be refused, whatever it contains.</summary>
    public static bool MayBeMisread(QueryRequest list) => MisreadingsOf(list).Any() || FieldsWithMinus(list).Any();

    /// <summary>The paths of the sort at which the documents at both ends of a page have no value to compare.</summary>
    public static IEnumerable<FieldPath> UnsortedPaths(QueryRequest list, IReadOnlyList<StoredDocument> page) =>
        page is [] || list.Query.After is not null
            ? []
            : list.Query.Order.ValuePaths.Where(path => !path.IsMetadata && HasNoValue(page[0], path) && HasNoValue(page[^1], path));

    public Problem? OfPage(QueryResult.Page page) =>
        OfValues(new DocumentSample(page.Items))
        ?? OfFields()
        ?? (page.Items is [] ? OfParameters(ForeignParameters.ForList) : OfSort(page.Items));

    public Problem? OfSort(IReadOnlyList<StoredDocument> page) => OfPaths("sort", UnsortedPaths(list, page), takesArrays: false);

    public Problem? OfAggregation(AggregationRequest request, Aggregation totals) =>
        OfValues(matches: null)
        ?? (totals.Groups.Count == 0 ? OfParameters(ForeignParameters.ForAggregation) : null)
        ?? OfPaths("group", request.GroupsWithoutValues(totals).Select(by => by.Path), takesArrays: true)
        ?? OfPaths("sum", request.PathsWithoutNumbers(totals), takesArrays: true);

    private static bool HasNoValue(StoredDocument document, FieldPath path) =>
        document.ToListed().KeyAt(path) is [(byte)ValueKey.Kind.Missing or (byte)ValueKey.Kind.Array];

    private static IEnumerable<FieldPath> FieldsWithMinus(QueryRequest list) =>
        list.Fields?.Where(path => path.Names is [['-', ..], ..]).Take(MaxPaths) ?? [];

    private static IEnumerable<Misreading> MisreadingsOf(QueryRequest list) =>
        Misreading.OfValues(list.Filters).Concat(list.Filters.Select(Misreading.OfBoolean).OfType<Misreading>());

    /// <param name="matches">The documents of a page; null for an aggregation.</param>
    private Problem? OfValues(DocumentSample? matches)
    {
        foreach (var misreading in MisreadingsOf(list))
        {
            var shown = misreading.IsOfMatches ? matches?.Matching(misreading.Shown) : null;
            shown ??= Search([misreading.Shown, .. misreading.IsOfMatches ? list.Query.Filters : []]).Found;
            if (shown.Count > 0 && (misreading.AsWritten is null || Search([misreading.AsWritten]).Found.Count == 0))
            {
                return Problems.InvalidRequest(misreading.Parameter, misreading.Explain(shown.FirstId));
            }
        }

        return null;
    }

    private Problem? OfFields() => FieldsWithMinus(list).FirstOrDefault(path => IsNowhere(path, ValueTest.Exists)) is { } unwanted
        ? Problems.InvalidRequest(
            "fields", $"To leave a field out, write .omit={unwanted.Text[2..]} in place of 'fields'. In a body, it is named 'omit'.")
        : null;

    private Problem? OfParameters(Func<string, string?> advise)
    {
        var foreign = list.Filters.Where(given => ForeignNames.Contains(given.Name));
        if (foreign.FirstOrDefault(given => IsNowhere(given.Field!.Path, ValueTest.Exists)) is not { Name: var name })
        {
            return null;
        }

        var advice = $"{advise(name)} To filter by a field that documents may get later, write {name}[eq]=….";
        return Problems.InvalidRequest(name, $"'{name}' is no parameter here, and no document has a field of that name. {advice}");
    }

    /// <param name="paths">Paths at which the result has no value.</param>
    /// <param name="takesArrays">Whether the paths may have <c>[]</c>.</param>
    private Problem? OfPaths(string parameter, IEnumerable<FieldPath> paths, bool takesArrays)
    {
        foreach (var path in paths.Where(path => !path.IsMetadata).Take(MaxPaths))
        {
            if (FieldHints.OfArray(path, Sample, takesArrays) is { } advice && IsNowhere(path, IsSingle))
            {
                return Problems.InvalidRequest(parameter, $"No document has a single value in '{path}'.{advice}");
            }

            if (FieldHints.OfOtherStyle(path, Sample, takesArrays) is { } spelling && IsNowhere(path, ValueTest.Exists))
            {
                return Problems.InvalidRequest(parameter, $"No document has a field '{path}'.{spelling}");
            }
        }

        return null;
    }

    /// <summary>Whether the collection has documents, and none of them has such a value at a path.</summary>
    private bool IsNowhere(FieldPath path, ValueTest test)
    {
        var having = new Filter.Field(path is { IsEach: true, EndsWithEach: false } ? path : path.Plain, test);
        return Sample.Count > 0 && !Sample.Matches(having) && Search([having]) is ({ Count: 0 }, IsWhole: true);
    }

    private (DocumentSample Found, bool IsWhole) Search(IReadOnlyList<Filter> filters)
    {
        var first = limits with { Documents = 1, Rows = Math.Max(cost.Rows, MinRows) + 1 };
        var query = list.Query with { Filters = filters, Order = new([]), After = null, Offset = 0, IsCounted = false, Limits = first };
        var page = (QueryResult.Page)reader.List(query, CancellationToken.None).Result;
        return (new DocumentSample(page.Items), page.Next is null && page.Stop is null);
    }
}
