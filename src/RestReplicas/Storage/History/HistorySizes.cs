using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>
/// The table <c>histories</c>: for each collection, the size of its history and the index from which the history is complete. What was
/// added since the last lasting restore point is written to the table only at the next such point, which saves most writes a row update.
/// </summary>
internal sealed class HistorySizes(SqliteConnection connection)
{
    /// <summary>The bytes that a version takes in addition to its body.</summary>
    private const int Overhead = 100;

    private readonly Dictionary<string, Size> _sizes = [];
    private readonly HashSet<string> _changed = [];
    private SqliteStatement? _write;
    private long _total;

    /// <summary>The size of the whole history in bytes. Can be read from any thread.</summary>
    public long Total => Volatile.Read(ref _total);

    /// <summary>The collection with the largest history. There must be one.</summary>
    public string Largest => _sizes.MaxBy(pair => pair.Value.Bytes).Key;

    /// <summary>Returns the collection with the largest history, and the size of all histories, both without some collections.</summary>
    public (string? Largest, long Total) Measure(Func<string, bool> isLeftOut)
    {
        var counted = _sizes.Where(pair => !isLeftOut(pair.Key)).ToList();
        return counted.Count == 0 ? (null, 0) : (counted.MaxBy(pair => pair.Value.Bytes).Key, counted.Sum(pair => pair.Value.Bytes));
    }

    /// <param name="lastPoint">The index of the entry after the last lasting restore point.</param>
    public void Load(FileFormat format, long lastPoint)
    {
        _sizes.Clear();
        _changed.Clear();
        foreach (var row in format.HasHistory ? ReadRows(lastPoint) : [])
        {
            _sizes.Add(row.Collection, new() { Settled = row.Settled, Recent = row.Recent, First = row.First });
        }

        Volatile.Write(ref _total, _sizes.Values.Sum(size => size.Bytes));
    }

    public void AddVersion(string collection, long bodyBytes)
    {
        SizeOf(collection).Recent += bodyBytes + Overhead;
        AddToTotal(bodyBytes + Overhead);
    }

    /// <param name="isRecent">Whether the version was added since the last lasting restore point.</param>
    public void RemoveVersion(string collection, long bodyBytes, bool isRecent)
    {
        var bytes = bodyBytes + Overhead;
        if (isRecent)
        {
            SizeOf(collection).Recent -= bytes;
        }
        else
        {
            SizeOf(collection).Settled -= bytes;
            _changed.Add(collection);
        }

        AddToTotal(-bytes);
    }

    /// <summary>Sets the size to zero, after no version of the collection was found.</summary>
    public void Clear(string collection)
    {
        var size = SizeOf(collection);
        AddToTotal(-size.Bytes);
        size.Settled = 0;
        size.Recent = 0;
        _changed.Add(collection);
    }

    /// <summary>Records that the collection's history is incomplete before this index.</summary>
    public void BeginAt(string collection, long index)
    {
        var size = SizeOf(collection);
        if (index > size.First)
        {
            size.First = index;
            _changed.Add(collection);
        }
    }

    /// <summary>At a new restore point, includes the recently added bytes in the sizes that are written to the table.</summary>
    public void Settle()
    {
        foreach (var (collection, size) in _sizes)
        {
            if (size.Recent != 0)
            {
                size.Settled += size.Recent;
                size.Recent = 0;
                _changed.Add(collection);
            }
        }
    }

    /// <summary>Writes the changed rows.</summary>
    public void Write()
    {
        foreach (var collection in _changed)
        {
            var size = _sizes[collection];
            _write ??= connection.Prepare("INSERT OR REPLACE INTO histories (collection, bytes, first) VALUES (?1, ?2, ?3)");
            _write.Bind(1, collection).Bind(2, size.Settled).Bind(3, size.First).Run();
        }

        _changed.Clear();
    }

    private IEnumerable<(string Collection, long Settled, long Recent, long First)> ReadRows(long lastPoint) =>
        connection.Query<(string, long, long, long)>(
            """
            SELECT h.collection, h.bytes, ifnull(r.bytes, 0), h.first FROM histories h
            LEFT JOIN (
                SELECT collection, sum(length(body) + @Overhead) AS bytes FROM versions WHERE number >= @firstRecent GROUP BY collection
            ) r USING (collection)
            """,
            new { Overhead, firstRecent = VersionTrail.FirstNumber(lastPoint) });

    /// <summary>
    /// Returns a collection's size record, and creates it if needed. A new collection gets its row with the next <see cref="Write"/>, so
    /// that <see cref="Load"/> finds its versions.
    /// </summary>
    private Size SizeOf(string collection)
    {
        if (!_sizes.TryGetValue(collection, out var size))
        {
            size = new();
            _sizes.Add(collection, size);
            _changed.Add(collection);
        }

        return size;
    }

    private void AddToTotal(long bytes) => Volatile.Write(ref _total, _total + bytes);

    private sealed class Size
    {
        /// <summary>The bytes of the versions that were added before the last lasting restore point.</summary>
        public long Settled { get; set; }

        public long Recent { get; set; }

        /// <summary>The index from which the history is complete.</summary>
        public long First { get; set; }

        public long Bytes => Settled + Recent;
    }
}
