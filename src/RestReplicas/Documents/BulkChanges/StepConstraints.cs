using RestReplicas.Model.Json;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Decides about the documents of one step, by the constraints of their collection, so that the state machine accepts the step.
/// </summary>
internal sealed class StepConstraints(DocumentReader reader, BulkChange bulkChange, StepBounds bounds)
{
    private readonly CollectionConstraints _constraints = reader.Constraints[bulkChange.Query.Collection];

    /// <summary>The collection's schema. It is compiled at its first use, on the thread that decides.</summary>
    private readonly Lazy<StoredSchema?> _schema = new(() => reader.CompileSchema(bulkChange.Query.Collection));

    /// <summary>Returns what becomes of a document.</summary>
    /// <exception cref="WorkBudgetException">The document takes more work than is left.</exception>
    public StepItem Decide(StoredDocument document)
    {
        var decision = bulkChange.Operation.Decide(bulkChange.Query.Collection, document, bounds.Work);
        if (decision.Change is null)
        {
            return new StepItem(document, Change: null) { Reason = decision.Reason, IsKept = decision.IsKept };
        }

        var released = decision.Replaced is { } replaced ? _constraints.CountValues(replaced.Body) : 0;
        var size = new StepSize(Documents: 1, decision.Replaced?.Body.Length ?? 0, Taken: 0, released);
        if (decision.Change is not Change.Put put)
        {
            var freesValues = released > 0 && bulkChange.Operation.WritesDocuments;
            return new StepItem(document, decision.Change)
            {
                Size = size,
                IndexedDocument = freesValues ? new IndexedDocument(bulkChange.Query.Collection, document.Id) : null,
                MovesValues = freesValues,
            };
        }

        var violation = _schema.Value?.ExplainViolation(put.Body)
            ?? (bulkChange.Operation is BulkPatch ? _constraints.ExplainIgnoredArray(put.Body, () => document.Body) : null);
        var isInvalid = violation is not null;
        if (isInvalid && !bulkChange.Operation.WritesInvalidDocuments)
        {
            return new StepItem(document, Change: null) { IsInvalid = true, Reason = violation };
        }

        var indexed = KeepsValues(put, decision)
            ? null
            : IndexedDocument.Of(put.Collection, put.Id, put.Body.Span, _constraints.Enforced.AsSpan());
        return new StepItem(document, put with { Schema = _schema.Value?.Number ?? 0 })
        {
            IsInvalid = isInvalid,
            IndexedDocument = indexed,
            MovesValues = indexed is not null,
            Size = size with { Bytes = Math.Max(size.Bytes, put.Body.Length), Taken = indexed?.UniqueEntries.Count ?? released },
        };
    }

    /// <summary>Returns the documents of a step that would break a unique index, in the order of their ids.</summary>
    public List<Conflict> FindConflicts(IReadOnlyList<IndexedDocument> documents)
    {
        if (documents.Count == 0)
        {
            return [];
        }

        var ids = documents.Select(indexed => indexed.Id).ToHashSet();
        var assumed = bounds.Assumed.Values.Where(indexed => !ids.Contains(indexed.Id));
        var overfull = documents.Where(indexed => indexed.Overfull is not null).ToList();
        var conflicts = reader.FindConflicts(assumed.Concat(documents.Except(overfull)));
        conflicts.AddRange(overfull.Select(indexed => new Conflict(indexed.Id, indexed.Overfull!, Holder: null)));
        return [.. conflicts.Where(conflict => ids.Contains(conflict.Id)).OrderBy(conflict => conflict.Id, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Whether a document certainly holds its new values already, and releases none. A restore may replace a hidden row, which holds none.
    /// </summary>
    private bool KeepsValues(Change.Put put, BulkOperation.Decision decision) => _constraints.Enforced.All(index =>
        bulkChange.Operation is BulkPatch
        && index is { Row.State: ConstraintState.Ready, Definition.Where.Text: "" }
        && index.Definition.Paths.AreWrittenAlike(decision.Replaced!.Body, put.Body.Span));
}

/// <summary>A document of a step.</summary>
/// <param name="Document">The document as it was read.</param>
/// <param name="Change">Null if the document stays as it is.</param>
internal sealed record StepItem(StoredDocument Document, Change? Change)
{
    /// <summary>Whether the operation has skipped the document.</summary>
    public bool IsSkipped => Reason is not null && !IsInvalid && !IsKept;

    /// <inheritdoc cref="BulkOperation.Decision.IsKept"/>
    public bool IsKept { get; init; }

    /// <summary>Why the document is skipped, or is left out as invalid; otherwise null.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the new document does not fit the schema.</summary>
    public bool IsInvalid { get; init; }

    /// <summary>The new document's unique entries, none for a deletion; null if it affects no conflict.</summary>
    public IndexedDocument? IndexedDocument { get; init; }

    /// <summary>Whether the change may take or release a unique value that another change of the request wants.</summary>
    public bool MovesValues { get; init; }

    /// <summary>What the document adds to the step's size; zero if the document stays as it is.</summary>
    public StepSize Size { get; init; }
}
