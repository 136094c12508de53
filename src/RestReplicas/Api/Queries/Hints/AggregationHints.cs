using RestReplicas.Api.Errors;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Explains why sums have no groups, no numbers or no averages. <see cref="QueryHints"/> explains the filters.</summary>
internal static class AggregationHints
{
    private const string AveragesOfPages =
        "The documents take several pages, so no page has 'avg'. Add up 'sum', 'count' and 'skipped' of each group over all pages: "
        + "its average is sum / (count - skipped).";

    private static readonly string[] OwnParameters =
        ["group", "sum", "min", "max", ".avg", ".zone", "sort", ".sort", "fields", "limit", ".limit", ".offset"];

    /// <summary>If the problem is a parameter of another API, adds what to write instead.</summary>
    public static Problem AddTo(Problem problem) =>
        ForeignParameters.AddTo(problem, name => OwnParameters.Contains(name) ? null : ForeignParameters.ForAggregation(name));

    public static string? Of(AggregationRequest request, AggregationPage<Aggregation> page, DocumentReader reader, HttpContext context) =>
        StopHints.Join(StopHints.OfPart(page.Stop, request.List.Query, reader), OfGroups(request, page, reader, context));

    private static string? OfGroups(
        AggregationRequest request, AggregationPage<Aggregation> page, DocumentReader reader, HttpContext context)
    {
        var list = request.List;
        var withoutItems = new QueryResult.Page([], page.Next, page.Cost);
        var sample = new Lazy<DocumentSample>(() => DocumentSample.Read(reader, list.Query, page.Cost));
        if (page.Aggregation.Groups.Count == 0)
        {
            return QueryHints.OfEmpty(list, withoutItems, ForeignParameters.ForAggregation, reader, context);
        }

        if (request.Averages.Count > 0 && !request.IsWhole(page))
        {
            return AveragesOfPages;
        }

        var hints = request.GroupsWithoutValues(page.Aggregation).Select(by => OfGroup(by, sample.Value))
            .Concat(request.PathsWithoutNumbers(page.Aggregation).Select(path => OfNumber(path, sample.Value)));
        return hints.FirstOrDefault(hint => hint is not null);
    }

    private static string? OfGroup(GroupPath by, DocumentSample sample)
    {
        var ofTimes = by.Unit is null ? null : $"No matching document has a time in '{by.Path}': a string like 2026-12-22T18:27.";
        return by.Path.IsMetadata ? null : FieldHints.OfMissing([by.Path], sample) ?? ofTimes;
    }

    private static string? OfNumber(FieldPath path, DocumentSample sample) => sample.Example(path) is null && sample.Texts(path).Any()
        ? $"Documents have strings in '{path}', and strings are skipped: only numbers without quotes count."
        : FieldHints.OfMissing([path], sample);
}
