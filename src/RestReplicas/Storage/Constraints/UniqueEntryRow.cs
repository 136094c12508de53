using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Constraints;

/// <summary>A value of a unique index.</summary>
/// <param name="Constraint">The number of the index.</param>
internal readonly record struct UniqueEntry(long Constraint, UniqueKey Key);

/// <summary>
/// A row of the table <c>claims</c>, which is part of the replicated state: the document with this id has the value. If that document is
/// hidden, the value is free, and another document can take the row.
/// </summary>
/// <param name="Number">The number of the row on this node.</param>
internal sealed record UniqueEntryRow(long Number, UniqueEntry Entry, string Id, UInt128 Hash)
{
    public const string Query = "SELECT number, rule, key, id, hash FROM claims";

    /// <summary>Reads a row of <see cref="Query"/>. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    public static UniqueEntryRow Read(SqliteStatement row)
    {
        var constraint = row.Long(1);
        var key = row.Blob(2);
        var id = row.Text(3);
        var hash = row.Sum(4);
        return RowHash.OfUniqueEntry(constraint, key, id) == hash
            ? new(row.Long(0), new UniqueEntry(constraint, UniqueKey.Read(key)), id, hash)
            : throw new DamagedStateException($"A claim of the document {id} does not match its hash.");
    }

    public static UniqueEntryRow? Find(SqliteConnection connection, UniqueEntry entry)
    {
        using var row = connection.Rent($"{Query} WHERE rule = ?1 AND key = ?2");
        return row.Bind(1, entry.Constraint).Bind(2, entry.Key.ToBytes()).Step() ? Read(row) : null;
    }

    /// <summary>Returns the lowest number of a constraint with unique entries that is above a number; null if there is none.</summary>
    public static long? NextConstraint(SqliteConnection connection, long after)
    {
        using var row = connection.Rent("SELECT rule FROM claims WHERE rule > ?1 ORDER BY rule");
        return row.Bind(1, after).Step() ? row.Long(0) : null;
    }
}

/// <summary>Finds the documents that hold values. An instance belongs to one state, because it remembers what it has read.</summary>
internal sealed class HolderFinder(SqliteConnection connection, HiddenDocuments hidden)
{
    private readonly Dictionary<UniqueEntry, UniqueEntryRow?> _rows = [];
    private readonly Dictionary<(string Collection, string Id), bool> _isVisible = [];

    /// <summary>Whether the indexes may have been deleted since they were read. Their entries then outlive their documents.</summary>
    public bool MayBeOutdated { get; init; }

    public UniqueEntryRow? RowOf(UniqueEntry entry)
    {
        if (!_rows.TryGetValue(entry, out var row))
        {
            _rows[entry] = row = UniqueEntryRow.Find(connection, entry);
        }

        return row;
    }

    /// <summary>Returns the id of the document that holds a value; null if there is none.</summary>
    public string? HolderOf(string collection, UniqueEntry entry) => RowOf(entry)?.Id is { } id && IsVisible(collection, id) ? id : null;

    /// <summary>Returns the id of the other document that holds a value; null if the value is free for the given document.</summary>
    public string? OtherHolder(IndexedDocument document, UniqueEntry entry) =>
        RowOf(entry)?.Id is { } id && id != document.Id && IsVisible(document.Collection, id) ? id : null;

    private bool IsVisible(string collection, string id)
    {
        if (_isVisible.TryGetValue((collection, id), out var isVisible))
        {
            return isVisible;
        }

        using var query = connection.Rent($"SELECT {DocumentRow.Present} FROM documents d WHERE collection = ?1 AND id = ?2");
        if (!query.Bind(1, collection).Bind(2, id).Step())
        {
            return MayBeOutdated
                ? false
                : throw new DamagedStateException($"The document {collection}/{id} holds a value of a unique index, but is missing.");
        }

        var row = new DocumentRow(query);
        row.Verify(collection, row.ToListed(id));
        return _isVisible[(collection, id)] = !hidden.Contains(collection, row.Version, row.Meta.ExpiresAt);
    }
}
