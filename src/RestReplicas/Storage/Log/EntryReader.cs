using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>Reads entries from the log table, and verifies the checksum of each.</summary>
internal sealed class EntryReader(SqliteConnection connection) : IDisposable
{
    private readonly SqliteStatement _range = new(connection, $"SELECT {Row.Columns} FROM log WHERE idx BETWEEN ?1 AND ?2 ORDER BY idx");

    /// <summary>
    /// Reads entries in order, and skips missing ones. Throws <see cref="DamagedEntryException"/> for an entry that does
    /// not match its checksum. The caller must read to the end or dispose the enumerator, which ends the read transaction.
    /// </summary>
    public IEnumerable<Entry> Read(long first, long last)
    {
        _range.Bind(1, first).Bind(2, last);
        try
        {
            while (_range.Step())
            {
                yield return Current();
            }
        }
        finally
        {
            _range.Reset();
        }
    }

    /// <summary>Consecutive entries with <paramref name="maxBytes"/> of payload at most, but at least the first if it exists.</summary>
    public List<Entry> Read(long first, long last, int maxBytes)
    {
        var entries = new List<Entry>();
        long bytes = 0;
        foreach (var entry in Read(first, last))
        {
            bytes += entry.Payload.Length;
            var isConsecutive = entry.Index == first + entries.Count;
            var fits = entries.Count == 0 || bytes <= maxBytes;
            if (!isConsecutive || !fits)
            {
                break;
            }

            entries.Add(entry);
        }

        return entries;
    }

    /// <summary>Returns null if the entry is missing or damaged.</summary>
    public Entry? ReadIntact(long index)
    {
        try
        {
            return Read(index, index).SingleOrDefault();
        }
        catch (DamagedEntryException)
        {
            return null;
        }
    }

    public void Dispose() => _range.Dispose();

    private Entry Current()
    {
        var row = new Row(_range);
        var position = new Position(row.Term, row.Index);
        var entry = new Entry(position, row.Kind, row.Timestamp, row.Payload.ToArray(), row.Checksum);
        return entry.IsIntact ? entry : throw new DamagedEntryException(entry.Position);
    }

    /// <summary>The current row of a statement that selects <see cref="Columns"/>.</summary>
    private readonly struct Row(SqliteStatement row)
    {
        public const string Columns = "idx, term, kind, timestamp, checksum, payload";

        public long Index => row.Long(0);

        public Term Term => new(row.Long(1));

        public EntryKind Kind => (EntryKind)row.Long(2);

        public long Timestamp => row.Long(3);

        public uint Checksum => (uint)row.Long(4);

        public ReadOnlySpan<byte> Payload => row.Blob(5);
    }
}
