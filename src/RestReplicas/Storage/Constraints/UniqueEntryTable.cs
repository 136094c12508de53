using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Constraints;

/// <summary>
/// Enforces unique indexes by the table <c>claims</c> (PROTOCOL.md, Constraints). Each entry of an enforced index names a stored document
/// that has the value. Used inside transactions of the writer thread.
/// </summary>
internal sealed class UniqueEntryTable(
    SqliteConnection connection, RunningDigest digest, ConstraintTable constraints, RemovalTable removals)
{
    /// <summary>The number of rows that <see cref="ConstraintChange.RemoveUniqueEntries"/> removes. This is a rule of applying.</summary>
    private const int UniqueEntriesPerStep = 1000;

    /// <summary>Whether puts that keep their values skip the table. Tests turn it off, to compare the results.</summary>
    public bool SkipsKeptValues { get; init; } = true;

    public HolderFinder NewFinder() => new(connection, removals.Hidden);

    /// <summary>
    /// Takes and releases the values of the documents that a command writes and deletes. Returns a refusal instead, and changes nothing,
    /// if they would break a unique index. The command's other checks must have passed, and its changes must follow.
    /// </summary>
    /// <param name="found">The stored row of each change's document.</param>
    public Outcome? Update(Command command, DocumentRow.Header?[] found)
    {
        if (constraints.Constraints.IsEmpty)
        {
            return null;
        }

        var documents = new List<IndexedDocument>();
        var numbers = new List<int>();
        var values = 0;
        for (var i = 0; i < command.Changes.Count; i++)
        {
            if (command.Changes[i] is Change.Put put && found[i] is { } old && KeepsValues(put, old))
            {
                // The limit counts skipped values, too, because it is a rule of applying.
                var indexes = constraints.Constraints[put.Collection].Enforced;
                values += indexes.Length;
                if (values > UniqueDefinition.MaxValuesInEntry)
                {
                    return new Outcome.TooManyValues(i, indexes[^1].Row.Name);
                }

                continue;
            }

            if (DocumentOf(command.Changes[i]) is not { } document)
            {
                continue;
            }

            values += document.UniqueEntries.Count;
            if (document.Overfull is not null || values > UniqueDefinition.MaxValuesInEntry)
            {
                return new Outcome.TooManyValues(i, document.Overfull ?? document.UniqueEntries[^1].Index);
            }

            documents.Add(document);
            numbers.Add(i);
        }

        var holders = NewFinder();
        if (Conflict.FirstOf(documents, holders) is var (refused, conflict))
        {
            return new Outcome.NotUnique(numbers[documents.IndexOf(refused)], conflict.Index, conflict.Holder!);
        }

        var former = new List<(IndexedDocument Document, UniqueEntry Entry)>();
        foreach (var (document, number) in documents.Zip(numbers))
        {
            if (found[number] is { } stored && !HasOnlyWhatItHad(document, holders))
            {
                former.AddRange(StoredEntries(document, stored.Number).Select(entry => (document, entry)));
            }

            // Bulk changes are exempt: the leader limits their steps itself, and could not act on a refusal.
            if (former.Count > UniqueDefinition.MaxFormerValuesInEntry && command.Kind != CommandKind.BulkChange)
            {
                return new Outcome.TooManyValues(number, constraints.Constraints[document.Collection].Enforced[0].Row.Name);
            }
        }

        documents.ForEach(document => Take(document, holders));
        former.ForEach(each => Release(each.Document, each.Entry));
        return null;
    }

    /// <summary>Whether the unique index is ready, and no document holds the value.</summary>
    public bool IsFree(Change change, Condition.ValueIsFree value)
    {
        var index = constraints.Constraints[change.Collection].Indexes.FirstOrDefault(each => each.Row.Number == value.Constraint);
        var entry = new UniqueEntry(value.Constraint, UniqueKey.Read(value.Key.Span));
        return index?.Row.State == ConstraintState.Ready && NewFinder().HolderOf(change.Collection, entry) is null;
    }

    /// <summary>Gives a document its values. No other document may hold them.</summary>
    /// <param name="holders">A finder that has read the unique entries before they were changed.</param>
    public void Take(IndexedDocument document, HolderFinder holders)
    {
        foreach (var (entry, _) in document.UniqueEntries)
        {
            var old = holders.RowOf(entry);
            if (old?.Id == document.Id)
            {
                continue;
            }

            if (old is not null)
            {
                Delete(old);
            }

            var key = entry.Key.ToBytes();
            var hash = RowHash.OfUniqueEntry(entry.Constraint, key, document.Id);
            using var insert = connection.Rent("INSERT INTO claims (rule, key, id, hash) VALUES (?1, ?2, ?3, ?4)");
            insert.Bind(1, entry.Constraint).Bind(2, key).Bind(3, document.Id).Bind(4, hash).Run();
            digest.Add(DigestTable.UniqueEntries, insert.LastInserted, hash);
        }
    }

    /// <summary>Releases the values of a hidden document whose row is about to be removed.</summary>
    public void ReleaseAll(string collection, string id, long row)
    {
        if (!constraints.Constraints[collection].Enforced.IsEmpty)
        {
            var document = new IndexedDocument(collection, id);
            StoredEntries(document, row).ForEach(entry => Release(document, entry));
        }
    }

    public Outcome Apply(ConstraintChange.RemoveUniqueEntries removal)
    {
        var rows = new List<UniqueEntryRow>();
        using (var query = connection.Rent($"{UniqueEntryRow.Query} WHERE rule = ?1 ORDER BY key"))
        {
            query.Bind(1, removal.Constraint);
            var most = constraints.Constraints.IsEnforced(removal.Constraint) ? 0 : UniqueEntriesPerStep;
            while (rows.Count < most && query.Step())
            {
                rows.Add(UniqueEntryRow.Read(query));
            }
        }

        rows.ForEach(Delete);
        return new Outcome.Done([ChangeResult.Checked], [removal.Id]);
    }

    /// <summary>Returns the changed document with its unique entries; null if the change does not concern a unique index.</summary>
    private IndexedDocument? DocumentOf(Change change) => (change, constraints.Constraints[change.Collection].Enforced) switch
    {
        (_, []) => null,
        (Change.Put put, var indexes) => IndexedDocument.Of(put.Collection, put.Id, put.Body.Span, indexes.AsSpan()),
        (Change.Delete, _) => new IndexedDocument(change.Collection, change.Id),
        _ => null,
    };

    /// <summary>
    /// Whether a put leaves the document's one value in each index as it is. A visible document holds its values in a ready index, so the
    /// table needs no look-up then.
    /// </summary>
    private bool KeepsValues(Change.Put put, DocumentRow.Header old)
    {
        var ofCollection = constraints.Constraints[put.Collection];
        var isHidden = removals.Hidden.Contains(put.Collection, old.Version, old.ExpiresAt);
        if (!SkipsKeptValues || !ofCollection.HasOnlyPlainReadyIndexes || isHidden)
        {
            return false;
        }

        using var finder = new RowFinder(connection, readsHistory: false);
        var row = finder.Read(RowAddress.OfPresent(old.Number));
        foreach (var index in ofCollection.Enforced)
        {
            if (!index.Definition.KeepsValue(row.Body, put.Body.Span))
            {
                return false;
            }
        }

        return row.MatchesHash(put.Collection, row.ToListed(put.Id));
    }

    /// <summary>Whether a document keeps its one value in each index, so that its stored row need not be read.</summary>
    private bool HasOnlyWhatItHad(IndexedDocument document, HolderFinder holders)
    {
        var indexes = constraints.Constraints[document.Collection].Enforced;
        return document.UniqueEntries.Count == indexes.Length
            && !indexes.Any(index => index.Definition.Paths.HasEach)
            && document.UniqueEntries.All(each => holders.RowOf(each.Entry)?.Id == document.Id);
    }

    /// <summary>Returns the values of a document's stored row.</summary>
    private List<UniqueEntry> StoredEntries(IndexedDocument document, long number)
    {
        using var finder = new RowFinder(connection, readsHistory: false);
        var row = finder.Read(RowAddress.OfPresent(number));
        row.Verify(document.Collection, row.ToListed(document.Id));
        var uniqueEntries = new List<UniqueEntry>();
        foreach (var (constraint, definition) in constraints.Constraints[document.Collection].Enforced)
        {
            uniqueEntries.AddRange(definition.KeysOf(row.Body)?.Select(key => new UniqueEntry(constraint.Number, key)) ?? []);
        }

        return uniqueEntries;
    }

    /// <summary>Releases a value of a document's stored row, unless the document keeps it, or another document has taken it.</summary>
    private void Release(IndexedDocument document, UniqueEntry entry)
    {
        if (!document.Wants(entry) && UniqueEntryRow.Find(connection, entry) is { } held && held.Id == document.Id)
        {
            Delete(held);
        }
    }

    private void Delete(UniqueEntryRow row)
    {
        using var delete = connection.Rent("DELETE FROM claims WHERE number = ?1");
        delete.Bind(1, row.Number).Run();
        digest.Remove(DigestTable.UniqueEntries, row.Number, row.Hash);
    }
}
