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

    public static string? Of(AggregationRequest request, AggregationPage<Aggregation> page, DocumentReader reader, HttpContext context)
    {
        var ofStop = StopHints.OfPart(page.Stop, request.List.Query, reader);
        var ofMistakes = StopHints.Join(request.List.Hint, OfGroups(request, page, reader, context));
        return StopHints.Join(ofStop, ofMistakes);
    }

    private static string? OfGroups(
        AggregationRequest request, AggregationPage<Aggregation> page, DocumentReader reader, HttpContext context)
    {
        var list = request.List;
        var withoutItems = new QueryResult.Page([], page.Next, page.Cost);
        var sample = new Lazy<DocumentSample>(() => DocumentSample.Read(reader, list.Query, page.Cost));
        var groups = page.Aggregation.Groups;
        if (groups.Count == 0)
        {
            return QueryHints.OfEmpty(list, withoutItems, ForeignParameters.ForAggregation, reader, context);
        }

        if (request.Averages.Count > 0 && !request.IsWhole(page))
        {
            return AveragesOfPages;
        }

        var withoutValues = request.Groups.Where((_, i) => groups.All(group => group.KeyAt(i) is [(byte)ValueKey.Kind.Null]));
        var withoutNumbers = request.Numbers.Where((_, i) => groups.All(group => group.Numbers[i].Count == 0));
        var hints = withoutValues.Select(by => OfGroup(by, sample.Value))
            .Concat(withoutNumbers.Select(path => OfNumber(path, sample.Value)))
            .Concat(list.Filters.Where(given => given.ExcludesValues).Select(given => OfExclusion(given, sample.Value)));
        return list.Query.After is null ? hints.FirstOrDefault(hint => hint is not null) : null;
    }

    private static string? OfExclusion(GivenFilter given, DocumentSample sample) =>
        ValueHints.OfBoolean([given], sample);

    private static string? OfGroup(GroupPath by, DocumentSample sample)
    {
        if (by.Path.Names.Count == 0)
        {
            return null;
        }

        if (!sample.Has(by.Path))
        {
            return FieldHints.OfMissing([by.Path], sample, takesArrays: true);
        }

        if (!by.Path.IsEach && sample.HasArray(by.Path))
        {
            return $"'{by.Path}' is an array, and arrays are in the group null. To group by each of its elements, write {by.Path}[].";
        }

        return by.Unit is null ? null : $"No matching document has a time in '{by.Path}': a string like 2026-12-22T18:27.";
    }

    private static string? OfNumber(FieldPath path, DocumentSample sample)
    {
        if (!sample.Has(path))
        {
            return FieldHints.OfMissing([path], sample, takesArrays: true);
        }

        if (!path.IsEach && sample.HasArray(path))
        {
            return $"'{path}' is an array. For the numbers in it, write {path}[].";
        }

        var hasOnlyTexts = sample.Example(path) is null && sample.Texts(path).Any();
        return hasOnlyTexts ? $"Documents have strings in '{path}', and strings are skipped: only numbers without quotes count." : null;
    }
}
