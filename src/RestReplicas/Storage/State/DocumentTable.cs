using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>
/// Applies changes to documents, and updates what depends on them: the digest, indexes, expiry, the history and the counts of collections.
/// Used inside transactions of the writer thread.
/// </summary>
internal sealed class DocumentTable(
    SqliteConnection connection,
    DocumentRow.Writer rows,
    RunningDigest digest,
    IndexContents indexes,
    UniqueEntryTable uniqueEntries,
    RemovalTable removals,
    HistoryWriter history,
    CollectionCounts counts,
    ErasureTable erasures)
{
    private readonly RowNumberCache _rowNumbers = new();
    private readonly RowFinder _finder = RowFinder.Prepare(connection);
    private readonly SqliteStatement _find = connection.Prepare(
        $"SELECT {DocumentRow.Header.Columns} FROM documents WHERE collection = ?1 AND id = ?2");
    private readonly SqliteStatement _findAt = connection.Prepare(
        $"SELECT {DocumentRow.Header.Columns} FROM documents NOT INDEXED WHERE collection = ?1 AND id = ?2 AND number = ?3");

    /// <summary>
    /// Finds the row of the document that is changed; the document may be hidden. The row affects the outcome if the change has a condition
    /// or the document expires. Only then is it verified: throws <see cref="DamagedStateException"/> if it does not match its hash, because
    /// the outcome could differ from that on other nodes.
    /// </summary>
    public DocumentRow.Header? Find(Change change)
    {
        var found = Find(change.Collection, change.Id);
        if (found is { } row && (change.Condition is not null || row.ExpiresAt is not null))
        {
            Verify(change, row.Number);
        }

        return found;
    }

    /// <summary>Returns the version that clients see; null if the document is missing or hidden.</summary>
    public Position? VisibleVersion(Change change, DocumentRow.Header? found) =>
        found is { } row && !IsHidden(change, row) ? row.Version : null;

    /// <param name="found">The result of <see cref="Find(Change)"/> for the same document.</param>
    public ChangeResult Apply(Change change, DocumentRow.Header? found, Entry entry, ReadOnlySpan<byte> author)
    {
        switch (change)
        {
            case Change.Put put when found is { } old:
                Replace(put, old, NewVersion(put, entry, author));
                return IsHidden(put, old) ? ChangeResult.Created : ChangeResult.Replaced;
            case Change.Put put:
                Insert(put, NewVersion(put, entry, author));
                return ChangeResult.Created;
            case Change.Delete when found is { } old:
                history.KeepRemoved(change.Collection, old);
                Remove(change, old);
                return ChangeResult.Deleted;
            case Change.RemoveHidden { Id: "", Version.Index: var index }:
                removals.Finish(change.Collection, index);
                history.FinishEmptying(change.Collection, index);
                return ChangeResult.Checked;
            case Change.RemoveHidden removal when found is { } old && old.Version == removal.Version && IsHidden(removal, old):
                history.KeepRemoved(change.Collection, old);
                RemoveHidden(removal, old);
                return ChangeResult.Deleted;
            case Change.Forget:
                return Forget(change, found, entry);
            case Change.Check or Change.RemoveHidden:
                return ChangeResult.Checked;
            default:
                throw new InvariantBrokenException("a change that passed its checks can be applied");
        }
    }

    /// <summary>Hides all documents of the collection. Returns how many were visible.</summary>
    public long Empty(string collection, Entry entry)
    {
        var stored = counts.Remove(collection);
        var expired = removals.Hidden.CountExpired(connection).GetValueOrDefault(collection);
        removals.Empty(collection, entry.Index);
        history.Empty(collection);
        return stored - expired;
    }

    private static ListedDocument NewVersion(Change.Put put, Entry entry, ReadOnlySpan<byte> author) =>
        new(put.Id, entry.Position, entry.Timestamp, put.Body.Span) { Author = author };

    private DocumentRow.Metadata MetadataOf(Change.Put put, in ListedDocument document, VersionLinks links, bool creates) =>
        DocumentRow.Writer.MetadataOf(
            put.Collection, document, put.Expiry?.From(document.UpdatedAt), creates && history.MarksCreations) with
        {
            Trail = links.Trail,
            EarlierLife = links.EarlierLife,
        };

    private bool IsHidden(Change change, in DocumentRow.Header row) =>
        removals.Hidden.Contains(change.Collection, row.Version, row.ExpiresAt);

    private DocumentRow.Header? Find(string collection, string id)
    {
        var number = _rowNumbers.Find(collection, id);
        if (number != 0 && DocumentRow.Header.Find(_findAt.Bind(1, collection).Bind(2, id).Bind(3, number)) is { } cached)
        {
            return cached;
        }

        var found = DocumentRow.Header.Find(_find.Bind(1, collection).Bind(2, id));
        if (found is { } row)
        {
            _rowNumbers.Add(collection, id, row.Number);
        }

        return found;
    }

    private void Verify(Change change, long number)
    {
        try
        {
            var row = _finder.Read(RowAddress.OfPresent(number));
            row.Verify(change.Collection, row.ToListed(change.Id));
        }
        finally
        {
            _finder.Reset();
        }
    }

    private void Replace(Change.Put put, DocumentRow.Header old, in ListedDocument document)
    {
        indexes.Replace(put.Collection, old.Number, document);
        var metadata = MetadataOf(put, document, history.KeepReplaced(put, old), creates: IsHidden(put, old));
        rows.Replace(old.Number, document, metadata);
        digest.Remove(DigestTable.Documents, old.Number, old.Meta.Hash);
        digest.Add(DigestTable.Documents, old.Number, metadata.Hash);
        CancelExpiry(put, old);
        ScheduleExpiry(put, metadata.ExpiresAt, document.Version);
        if (removals.Hidden.WasEmptied(put.Collection, old.Version))
        {
            counts.Add(put.Collection, 1);
        }
    }

    private void Insert(Change.Put put, in ListedDocument document)
    {
        var metadata = MetadataOf(put, document, history.LinkToDeleted(put), creates: true);
        var number = rows.Insert(put.Collection, document, metadata);
        digest.Add(DigestTable.Documents, number, metadata.Hash);
        _rowNumbers.Add(put.Collection, put.Id, number);
        indexes.Insert(put.Collection, number, document);
        ScheduleExpiry(put, metadata.ExpiresAt, document.Version);
        counts.Add(put.Collection, 1);
    }

    /// <summary>The values of a document that a client deletes were released with the checks of its command.</summary>
    private void RemoveHidden(Change change, in DocumentRow.Header old)
    {
        uniqueEntries.ReleaseAll(change.Collection, change.Id, old.Number);
        Remove(change, old);
    }

    private void Remove(Change change, in DocumentRow.Header old)
    {
        indexes.Delete(change.Collection, change.Id, old.Number);
        rows.Delete(old.Number);
        digest.Remove(DigestTable.Documents, old.Number, old.Meta.Hash);
        CancelExpiry(change, old);
        if (!removals.Hidden.WasEmptied(change.Collection, old.Version))
        {
            counts.Add(change.Collection, -1);
        }
    }

    /// <summary>Removes the former versions of a document. A hidden document is a former version, too.</summary>
    private ChangeResult Forget(Change change, DocumentRow.Header? found, Entry entry)
    {
        history.Forget(change.Collection, change.Id, found.HasValue ? found.Value.Meta.Trail : []);
        erasures.Add(change.Collection, change.Id, before: VisibleVersion(change, found)?.Index ?? entry.Index, entry.Index);
        if (found is not { } row)
        {
            return ChangeResult.Checked;
        }

        if (IsHidden(change, row))
        {
            RemoveHidden(change, row);
            return ChangeResult.Deleted;
        }

        rows.SetMetadata(row.Number, row.Meta with { Trail = [], EarlierLife = null });
        return ChangeResult.Checked;
    }

    private void ScheduleExpiry(Change change, long? expiresAt, Position version)
    {
        if (expiresAt is { } time)
        {
            removals.Add(time, change.Collection, change.Id, version.Index);
        }
    }

    private void CancelExpiry(Change change, in DocumentRow.Header old)
    {
        if (old.ExpiresAt is { } time)
        {
            removals.Remove(time, change.Collection, change.Id);
        }
    }
}
