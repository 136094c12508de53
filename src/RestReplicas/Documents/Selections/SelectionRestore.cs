using RestReplicas.Documents.Patches;
using RestReplicas.Storage;
using RestReplicas.Storage.State;

namespace RestReplicas.Documents.Selections;

/// <summary>Writes documents of the past again, and skips those that exist with other content.</summary>
/// <param name="until">
/// The end of the period to undo: documents that were deleted or last written before it get their earlier content back. If null, all
/// missing documents are restored, and nothing else changes.
/// </param>
public sealed class SelectionRestore(PastBound? until, DocumentReader reader) : SelectionOperation
{
    /// <summary>The end of the period, in Unix milliseconds.</summary>
    private long? _untilTime;

    public override bool WritesDocuments => true;

    public override void BeginStep() => _untilTime = until is null ? null : reader.TimeOf(until);

    /// <param name="document">The document as it was.</param>
    public override Decision Decide(string collection, StoredDocument document, PatchBudget work)
    {
        if (reader.Get(collection, document.Id).Document is not { } present)
        {
            var isDeletedLater = reader.DeletedAt(collection, document.Id) >= _untilTime;
            return isDeletedLater ? Decision.NothingToDo : Restore(collection, document, replaced: null);
        }

        if (present.Body.AsSpan().SequenceEqual(document.Body))
        {
            return Decision.NothingToDo;
        }

        var isWrittenInPeriod = present.UpdatedAt < _untilTime;
        return isWrittenInPeriod ? Restore(collection, document, present.Version) : Decision.Skip;
    }

    /// <summary>Defines the indexes again that were deleted since the moment, unless filters select only some documents.</summary>
    public override IEnumerable<Change> FinalChanges(ListQuery query)
    {
        if (query.Filters.Count > 0)
        {
            return [];
        }

        var deleted = reader.FormerIndexes(query.Collection, query.At!);
        return deleted.Select(index => new Change.PutIndex(query.Collection, index.Name, index.Path));
    }

    private static Decision Restore(string collection, StoredDocument former, Position? replaced) =>
        Decision.Write(new Change.Put(collection, former.Id, new Condition.Unchanged(replaced), former.Body, Expiry.At(former.ExpiresAt)));
}
