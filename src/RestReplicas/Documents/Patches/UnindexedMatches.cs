using RestReplicas.Model.Json;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Patches;

/// <summary>
/// Keeps an upsert from creating a document although one matches. A filter looks into every array, but a unique index only into the array
/// that its path marks with <c>[]</c>. And an index of an earlier collation takes a time with a zone for a string.
/// </summary>
internal sealed class UnindexedMatches(UniqueValue value, DocumentReader reader)
{
    private static readonly QueryLimits Quick = new(Documents: 1, Rows: 16, Bytes: 16 << 10) { Keys = 16 };
    private static readonly QueryLimits Thorough = new(Documents: 1, Rows: 1000, Bytes: 4 << 20) { Keys = 1000 };

    private readonly UniqueIndex _index = value.Index;

    /// <summary>Returns a refusal if a document matches without holding the value.</summary>
    /// <exception cref="WorkBudgetException">The search is too long for a quick budget.</exception>
    public DocumentRefusal.Unclear? Check(Filter where, byte[] created, WorkBudget work) =>
        CheckArrays(where, work) ?? (value.FitTo(reader.Collation, created) == CollationFit.MissesZones ? CheckZones(where, work) : null);

    private DocumentRefusal.Unclear? CheckZones(Filter where, WorkBudget work)
    {
        var found = Search([.. where.Conjuncts, .. _index.Definition.Where.Filter.Conjuncts], work);
        if (found is { Items: [], Next: not null } && work.IsQuick)
        {
            work.GiveUp();
        }

        if (found is not { Items: [var document] } || value.IsHeldBy(document.Body))
        {
            return null;
        }

        return new DocumentRefusal.Unclear(
            "upsert",
            $"The document '{document.Id}' has the same time with a zone, which the unique index '{_index.Row.Name}' takes for another "
            + $"value, because it is from before an upgrade. {Upsert.ReplaceIndex} Nothing was changed.");
    }

    /// <summary>Refuses if a match has an unindexed array, or if too many documents have unindexed arrays to check them all.</summary>
    private DocumentRefusal.Unclear? CheckArrays(Filter where, WorkBudget work)
    {
        var hasArray = _index.IgnoredArrays.Filter;
        if (hasArray.Alternatives is [])
        {
            return null;
        }

        var found = Search([.. where.Conjuncts, hasArray], work);
        if (found is { Items: [], Next: not null })
        {
            if (work.IsQuick)
            {
                work.GiveUp();
            }

            found = Search([hasArray], work);
        }

        if (found is not { Items: [var document, ..] } || _index.IgnoredArrays.FindIn(document.Body) is not { } needed)
        {
            return null;
        }

        return new DocumentRefusal.Unclear(
            "upsert",
            $"The document '{document.Id}' has an array in '{needed.Array}', which the unique index '{_index.Row.Name}' does not look "
            + "into. So the upsert could create a second match, and nothing was changed. "
            + $"Correct such documents, or create an index with the path '{needed}', and delete the old index.");
    }

    private QueryResult.Page? Search(IReadOnlyList<Filter> filters, WorkBudget work)
    {
        var limits = work.IsQuick ? Quick : Thorough;
        var query = new DocumentQuery(_index.Row.Collection, filters, new QueryOrder([]), After: null) { Limits = limits };
        return reader.List(query, CancellationToken.None).Result as QueryResult.Page;
    }
}
