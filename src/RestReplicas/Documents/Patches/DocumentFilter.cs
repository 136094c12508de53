using RestReplicas.Model.Json;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Patches;

/// <summary>The filter of an update, as a condition on one document.</summary>
public sealed class DocumentFilter(string collection, JsonFilter where)
{
    private readonly CollatedFilter _collated = new(where.Filter);
    private readonly bool _usesSchema = where.Filter.Leaves.Any(leaf => leaf is Filter.FitsSchema);

    /// <inheritdoc cref="JsonFilter.Bytes"/>
    public long Bytes => where.Bytes;

    public Filter Filter => where.Filter;

    /// <summary>The one id that the filter requires; null if there is none.</summary>
    public string? Id { get; } = where.Filter.Conjuncts.Select(IdOf).FirstOrDefault(id => id is not null);

    /// <summary>Whether the filter asks for the version, time or author of a document, which a queued put does not have.</summary>
    internal bool NeedsCommitted { get; } =
        where.Filter.Leaves.Any(leaf => leaf is Filter.Field { Path.IsMetadata: true } field && field.Path != FieldPath.Id);

    /// <exception cref="WorkBudgetException">The filter takes too much work.</exception>
    internal bool Matches(StoredDocument document, DocumentReader reader, WorkBudget work)
    {
        if (_usesSchema && work.IsQuick)
        {
            work.GiveUp();
        }

        work.Read(where.Canonical.Length + document.Body.Length);
        var schema = _usesSchema ? reader.CompileSchema(collection) : null;
        using var evaluator = new FilterEvaluator { FitsSchema = schema is null ? null : schema.Fits };
        evaluator.Budget.Refill(work.Remaining);
        var matches = evaluator.MeetsAll([_collated[reader.Collation]], document.ToListed());
        work.Refill(evaluator.Budget.Remaining);
        return work.IsSpent ? throw new WorkBudgetException() : matches;
    }

    private static string? IdOf(Filter filter) =>
        filter is Filter.Field { Test: ValueTest.InRanges { Ranges: [{ IsPoint: true } only] } } field && field.Path == FieldPath.Id
            ? Encoding.UTF8.GetString(ValueKey.TextOf(only.From))
            : null;
}
