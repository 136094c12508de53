using RestReplicas.Storage;
using RestReplicas.Storage.Rules;
using RestReplicas.Storage.State;

namespace RestReplicas.Documents.Selections;

/// <summary>Applies the rules of a collection to the changes of one step, so that the state machine has no reason to refuse it.</summary>
internal sealed class StepRules(DocumentReader reader, Selection selection)
{
    private readonly CollectionRules _rules = reader.Rules[selection.Query.Collection];
    private readonly StoredSchema? _schema = selection.Operation.WritesDocuments ? reader.CompileSchema(selection.Query.Collection) : null;

    /// <summary>Returns what becomes of a document, about which the operation has decided.</summary>
    public StepItem Apply(StoredDocument document, SelectionOperation.Decision decision)
    {
        var item = new StepItem(document, decision.Change) { IsSkipped = decision.IsSkipped };
        if (decision.Change is not Change.Put put)
        {
            return item with { Values = decision.Change is null ? 0 : _rules.MaxValuesIn(document.Body.Length) };
        }

        var isInvalid = _schema?.Fits(put.Body) == false;
        if (isInvalid && !selection.Operation.WritesInvalidDocuments)
        {
            return item with { Change = null, IsInvalid = true };
        }

        var claimant = _rules.Enforced.IsEmpty ? null : Claimant.Of(put.Collection, put.Id, put.Body.Span, _rules.Enforced.AsSpan());
        return item with
        {
            Change = put with { Schema = _schema?.Number ?? 0 },
            IsInvalid = isInvalid,
            Claimant = claimant,
            Values = Math.Max(claimant?.Claims.Count ?? 0, _rules.MaxValuesIn(document.Body.Length)),
        };
    }

    /// <summary>Returns the documents of a step that would break a unique index, in the order of their ids.</summary>
    /// <param name="assumed">Documents of earlier steps that count as written, although they were not.</param>
    public List<Conflict> FindConflicts(IReadOnlyList<Claimant> claimants, IReadOnlyList<Claimant> assumed)
    {
        if (claimants.Count == 0)
        {
            return [];
        }

        var overfull = claimants.Where(claimant => claimant.Overfull is not null).ToList();
        var conflicts = reader.FindConflicts(assumed.Concat(claimants.Except(overfull)));
        conflicts.AddRange(overfull.Select(claimant => new Conflict(claimant.Id, claimant.Overfull!, Holder: null)));
        var ids = claimants.Select(claimant => claimant.Id).ToHashSet();
        return [.. conflicts.Where(conflict => ids.Contains(conflict.Id)).OrderBy(conflict => conflict.Id, StringComparer.Ordinal)];
    }
}

/// <summary>A document of a step.</summary>
/// <param name="Document">The document as it was read.</param>
/// <param name="Change">Null if the document stays as it is.</param>
internal sealed record StepItem(StoredDocument Document, Change? Change)
{
    /// <inheritdoc cref="SelectionOperation.Decision.IsSkipped"/>
    public bool IsSkipped { get; init; }

    /// <summary>Whether the new document does not fit the schema.</summary>
    public bool IsInvalid { get; init; }

    /// <summary>Null unless the document is written to a collection with unique indexes.</summary>
    public Claimant? Claimant { get; init; }

    /// <summary>The number of values of unique indexes that the change may claim, or release.</summary>
    public long Values { get; init; }
}
