using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>Refuses a change of many documents whose filters select more than the client seems to mean.</summary>
/// <param name="meansAll">Whether the client has confirmed that the filters may select all documents.</param>
/// <param name="patch">Null for other changes.</param>
internal sealed class BulkChangeGuard(QueryRequest list, bool meansAll, Patch? patch, DocumentReader reader, DocumentOptions limits)
{
    /// <summary>The most that a search reads. Most searches find nothing, so each change would otherwise pay a scan.</summary>
    private const int SampledDocuments = 100_000;

    private const long SampledBytes = 256L << 20;

    /// <summary>The searches keep their turn, so that the verdict does not depend on other queries.</summary>
    private static readonly TimeSpan SampleTime = TimeSpan.FromSeconds(1);

    /// <param name="found">The documents of a step.</param>
    /// <param name="isFirst">Whether nothing was changed yet.</param>
    public WriteResult.Unclear? Check(IReadOnlyList<StoredDocument> found, bool isFirst)
    {
        var deadline = Deadline.After(SampleTime);
        var refusal = meansAll ? null : FindCatchall();
        if (isFirst && !meansAll)
        {
            refusal ??= FindUnknownField(deadline);
        }

        refusal ??= FindExcludedValue(found);
        if (isFirst)
        {
            refusal ??= FindExcludedValueAhead(deadline);
        }

        return refusal;
    }

    /// <summary>For each condition that holds where its field is missing, returns the condition of having that field.</summary>
    /// <param name="above">The names that lead to the array whose elements the filter is about.</param>
    private static IEnumerable<Filter.Field> HoldingIfMissing(Filter filter, bool isNegated, IReadOnlyList<string> above) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(part => HoldingIfMissing(part, isNegated, above)),
        Filter.AnyOf(var parts) => parts.SelectMany(part => HoldingIfMissing(part, isNegated, above)),
        Filter.Negation(var part) => HoldingIfMissing(part, !isNegated, above),
        Filter.Field field when field.Path.Names.Count > 0 || field.Path == FieldPath.UpdatedBy =>
            HoldingIfMissing(field, isNegated, above),
        _ => [],
    };

    private static IEnumerable<Filter.Field> HoldingIfMissing(Filter.Field field, bool isNegated, IReadOnlyList<string> above)
    {
        var path = above is [] ? field.Path : FieldPath.Of([.. above, .. field.Path.Names]);
        var passesMissing = field.Test is ValueTest.InRanges ranges && ranges.Include([(byte)ValueKey.Kind.Missing]);
        Filter.Field[] own = passesMissing == isNegated ? [] : [new(path, ValueTest.Exists) { CrossesArrays = field.CrossesArrays }];
        return field.Test is ValueTest.AnyElement element ? own.Concat(HoldingIfMissing(element.Filter, isNegated, path.Names)) : own;
    }

    private WriteResult.Unclear? FindCatchall() => list.Where?.Catchall is var (place, detail)
        ? new("where", $"{detail} It is at /where{place}. Nothing was changed. If you mean it, add \"all\": true.")
        : null;

    /// <summary>Finds a condition that holds for every document only because none has its field, unless the patch adds it.</summary>
    private WriteResult.Unclear? FindUnknownField(Deadline deadline)
    {
        var conditions =
            from given in list.AllFilters
            from having in HoldingIfMissing(given.Filter, isNegated: false, above: [])
            where having.Path.Names is not [var name, ..] || patch?.Sets(name) != true
            select (given.Parameter, Having: having);
        foreach (var (parameter, having) in conditions.DistinctBy(condition => condition.Having))
        {
            if (FindOne([having], deadline) is { Items: [] } none)
            {
                var sample = DocumentSample.Read(reader, list.Query, none.Cost);
                var confirmation = list.IsFromBody ? "\"all\": true" : "all=true";
                var examined = Math.Max(none.Cost.Rows, sample.Count); // with an index, the search reads none
                return new(
                    parameter,
                    $"{FieldHints.None(having.Path, examined)}{FieldHints.ForFilter(having.Path.Text, having, sample)} "
                    + "The condition on it holds for all documents, so nothing was changed. "
                    + $"If you mean that, add {confirmation}; other conditions still apply.");
            }
        }

        return null;
    }

    private WriteResult.Unclear? FindExcludedValue(IReadOnlyList<StoredDocument> documents) =>
        ExcludedValues.Find(list.Filters, new DocumentSample(documents)) is var (given, hint)
            ? new(given.Name, $"{hint} This request has changed nothing.")
            : null;

    /// <summary>Looks through the sample, so that a change is seldom stopped halfway.</summary>
    private WriteResult.Unclear? FindExcludedValueAhead(Deadline deadline) =>
        list.Filters.SelectMany(ExcludedValues.InArrays).ToList() is [_, ..] inArrays
            ? FindExcludedValue(FindOne([.. list.Query.Filters, Filter.Any(inArrays)], deadline).Items)
            : null;

    private QueryResult.Page FindOne(IReadOnlyList<Filter> filters, Deadline deadline)
    {
        var one = new QueryLimits(1, limits.MaxScan ?? SampledDocuments, limits.MaxScanBytes ?? SampledBytes) { Time = deadline.Remaining };
        var query = list.Query with { Filters = filters, After = null, Limits = one };
        return (QueryResult.Page)reader.List(query, CancellationToken.None).Result;
    }
}
