using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>
/// Checks the index on names by reading it once, in its own order. With random ids, looking up each document would take a disk operation
/// each. The index finds every document if its entries ascend, and their hashes have the same sum as those of the documents.
/// </summary>
internal sealed class NameIndexSum
{
    private long _sum;

    public void Add(string collection, string id, long number) => _sum += HashCode.Combine(collection, id, number);

    /// <summary>Whether the index on names matches the documents. Must be called when all documents were added.</summary>
    public bool MatchesIndex(SqliteConnection connection)
    {
        using var entries = new SqliteStatement(connection, "SELECT collection, id, number FROM documents ORDER BY collection, id");
        var indexed = new NameIndexSum();
        byte[] previous = [];
        while (entries.Step())
        {
            byte[] key = [.. entries.Blob(0), 0, .. entries.Blob(1)];
            if (key.AsSpan().SequenceCompareTo(previous) <= 0)
            {
                return false;
            }

            previous = key;
            indexed.Add(entries.Text(0), entries.Text(1), entries.Long(2));
        }

        return indexed._sum == _sum;
    }
}
