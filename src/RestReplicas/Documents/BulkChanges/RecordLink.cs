using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Connects one attempt to the record of its bulk change: finds the record, and makes the changes that advance it.</summary>
/// <param name="created">The record that the request's cursor names; null if the request has no such cursor.</param>
/// <param name="key">The key that leads to the record if no cursor does; null if there is none.</param>
internal sealed class RecordLink(DocumentReader reader, string collection, BulkKind kind, Position? created, KeyHash? key)
{
    private KeyHash? _key = key;

    /// <summary>The version from which the attempt continues; null if it knows no record yet.</summary>
    public RecordVersion? Version { get; private set; }

    /// <summary>Whether the record has existed, so that it is an error if there is none.</summary>
    public bool ExpectsRecord => Created is not null;

    private Position? Created => Version?.Created ?? created;

    /// <summary>Returns the record as it is now; null if there is none. Throws <see cref="Storage.DamagedStateException"/>.</summary>
    public BulkRecord? Read()
    {
        if (Created is { } position)
        {
            return reader.FindBulkRecord(position);
        }

        return _key is { } hash ? reader.FindBulkRecord(hash) : null;
    }

    /// <summary>Whether a record that was read is of this change. A key may have been used for another request.</summary>
    public bool Fits(BulkRecord record) =>
        record.Collection == collection && record.Kind == kind && (ExpectsRecord || record.Key?.Request == _key?.Request);

    public void ContinueFrom(BulkRecord record)
    {
        Version = record.Version;
        _key = record.Key;
    }

    /// <summary>Lets only cursors lead to the record after its next advance.</summary>
    public void ReleaseKey() => _key = null;

    /// <summary>Returns the change that stores a progress; null if nothing would lead to the record.</summary>
    public Change.AdvanceRecord? AdvanceTo(BulkProgress progress) =>
        progress.IsFinished && Version is null && _key is null ? null : new(collection, kind, Version, _key, progress);

    /// <summary>Notes that an entry has applied the change from <see cref="AdvanceTo"/>.</summary>
    public void MarkAdvanced(Position entry) => Version = RecordVersion.After(Version, entry);
}
