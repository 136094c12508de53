using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.State;

// Trims the history by age and size. The oldest versions of the collection with the largest history are removed first.
internal sealed partial class HistoryTable
{
    /// <summary>The number of rows that one statement reads. It is small, so that the writer soon checks its time limit again.</summary>
    private const int AtOnce = 200;

    /// <summary>The bytes that a version takes in addition to its document.</summary>
    private const int Overhead = 100;

    /// <summary>
    /// For each collection, the size of its history in bytes, how much of that was added since the last moment, and the index from which the history is
    /// complete. The added size is written to the table "histories" only at the next moment, which saves most writes a row update.
    /// </summary>
    private readonly Dictionary<string, (long Bytes, long Recent, long First)> _sizes = [];
    private readonly HashSet<string> _changed = [];
    private long _bytes;

    /// <summary>
    /// For each collection, the number up to which all its versions are removed. It cannot be derived from where the history begins: a short disk or a
    /// damaged version moves that beginning, and leaves the rows before it.
    /// </summary>
    private readonly Dictionary<string, long> _searched = [];
    private bool _isDue;

    /// <summary>Whether there may be something to trim.</summary>
    public bool IsDue => _isDue || _bytes > DiskLimit;

    /// <summary>The size of the whole history. Can be called from any thread.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether the disk is short of space. The history is then removed, and nothing is added to it. Can be set from any thread.</summary>
    public bool IsShort { get; set; }

    /// <summary>
    /// The size up to which the history leaves room for copies (<see cref="Disk.HistoryRoom"/>). Can be set from any thread.
    /// </summary>
    public long Room { get; set; } = long.MaxValue;

    private long DiskLimit => IsShort ? 0 : Room;

    /// <summary>Writes the changed sizes, once per transaction.</summary>
    public void WriteSizes()
    {
        foreach (var collection in _changed)
        {
            var (bytes, recent, first) = _sizes[collection];
            _setSize.Bind(1, collection).Bind(2, bytes - recent).Bind(3, first).Run();
        }

        _changed.Clear();
    }

    /// <summary>Removes some of the versions that exceed the limits.</summary>
    /// <param name="now">The time by this node's clock. The log's time is used if it is earlier, so that nothing is removed too early.</param>
    /// <param name="others">The number of bytes in the file that are not history.</param>
    public void Trim(long now, long others)
    {
        var before = Math.Min(now, removals.Hidden.Now) - (long)options.Keep.TotalMilliseconds;
        connection.Execute("DELETE FROM moments WHERE idx < (SELECT idx FROM moments WHERE timestamp < @before ORDER BY timestamp DESC, idx DESC LIMIT 1)", new { before });
        var most = Math.Min(DiskLimit, options.Bytes > 0 ? options.Bytes : Math.Max(others, 1L << 30));
        if (RemoveForgotten() || RemoveOldest(0, VersionTrail.FirstNumber(connection.QuerySingle<long>("SELECT ifnull(min(idx), 0) FROM moments")), null) > 0)
        {
            return;
        }

        _isDue = _bytes > most;
        if (_isDue)
        {
            RemoveFromLargest();
        }

        WriteSizes();
    }

    /// <summary>Removes versions until the history takes at most this many bytes, however long that takes.</summary>
    public void TrimTo(long bytes)
    {
        while (_bytes > bytes)
        {
            RemoveFromLargest();
        }

        WriteSizes();
    }

    /// <summary>Drops the history of a collection up to and including a damaged version.</summary>
    public void Drop(string collection, long through)
    {
        AddSize(collection, 0, 0, through + 1);
        WriteSizes();
    }

    /// <summary>Marks the former versions of a document as forgotten, so that nobody can read them.</summary>
    /// <param name="trail">The document's links to its former versions, if the document exists.</param>
    public void Forget(string collection, string id, ReadOnlySpan<byte> trail)
    {
        var number = VersionTrail.Last(trail);
        if (number == 0 && (number = FindDeleted(collection, id).Number) != 0)
        {
            _setDeleted.Bind(1, number).Bind(2, 0).Run();
        }

        connection.Execute("INSERT OR IGNORE INTO forgotten SELECT @number WHERE @number > 0", new { number });
        _isDue = true;
    }

    /// <summary>Deletes former versions that are marked as forgotten. Returns false if there are none.</summary>
    private bool RemoveForgotten()
    {
        var first = connection.QueryFirstOrDefault<long>("SELECT number FROM forgotten");
        var number = first;
        for (var left = AtOnce; number != 0 && left > 0; left--)
        {
            var row = connection.QueryFirstOrDefault<(string Collection, long Bytes, byte[]? Stored)>("SELECT collection, length(body), hash FROM versions WHERE number = @number", new { number });
            if (row.Stored is not null)
            {
                Remove(number, row.Collection, row.Bytes);
            }

            number = VersionTrail.Last(HashColumn.TrailOf(row.Stored));
        }

        connection.Execute("DELETE FROM forgotten WHERE number = @first; INSERT INTO forgotten SELECT @number WHERE @number > 0", new { first, number });
        WriteSizes();
        return first != 0;
    }

    /// <summary>Removes some of the oldest versions of the collection with the largest history.</summary>
    private void RemoveFromLargest()
    {
        var (largest, (bytes, recent, _)) = _sizes.MaxBy(size => size.Value.Bytes);
        var last = _searched[largest] = RemoveOldest(_searched.GetValueOrDefault(largest) + 1, long.MaxValue, largest);
        AddSize(largest, last == 0 ? -bytes : 0, last == 0 ? -recent : 0, VersionTrail.IndexOf(last) + 1);
    }

    /// <summary>Removes the oldest versions with numbers in a range. Returns the last number that it has checked; 0 if there is none.</summary>
    /// <param name="collection">The collection to trim; null for all.</param>
    private long RemoveOldest(long from, long to, string? collection)
    {
        var rows = connection.Query<(long Number, string Collection, long Bytes)>(
            "SELECT number, collection, length(body) FROM versions WHERE number >= @from AND number < @to ORDER BY number LIMIT @AtOnce", new { from, to, AtOnce }).AsList();
        foreach (var row in rows.Where(row => collection is null || row.Collection == collection))
        {
            Remove(row.Number, row.Collection, row.Bytes);
        }

        return rows is [] ? 0 : rows[^1].Number;
    }

    private void Remove(long number, string collection, long bytes)
    {
        _remove.Bind(1, number).Run();
        AddSize(collection, -bytes - Overhead, VersionTrail.IndexOf(number) < _moment.Index ? 0 : -bytes - Overhead, 0);
    }

    private bool HasRoom(string collection, long bytes, long index)
    {
        var isKept = !IsShort && options.Keep > TimeSpan.Zero;
        var added = isKept ? bytes + Overhead : 0;
        AddSize(collection, added, added, isKept ? 0 : index + 1);
        return isKept;
    }

    private void AddSize(string collection, long bytes, long recent, long first)
    {
        ref var size = ref CollectionsMarshal.GetValueRefOrAddDefault(_sizes, collection, out var isKnown);
        if (!isKnown || bytes != recent || first > size.First)
        {
            _changed.Add(collection);
        }

        size = (size.Bytes + bytes, size.Recent + recent, Math.Max(size.First, first));
        Volatile.Write(ref _bytes, _bytes + bytes);
    }

    /// <summary>At a new moment, includes the recently added bytes in the sizes that are written to the table.</summary>
    private void SettleSizes()
    {
        foreach (var (collection, (bytes, recent, first)) in _sizes)
        {
            if (recent != 0)
            {
                _sizes[collection] = (bytes, 0, first);
                _changed.Add(collection);
            }
        }
    }

    private void LoadSizes()
    {
        _sizes.Clear();
        _changed.Clear();
        _searched.Clear();
        foreach (var (collection, bytes, recent, first) in connection.Query<(string, long, long, long)>(
            """
            SELECT h.collection, h.bytes, ifnull(r.bytes, 0), h.first FROM histories h
            LEFT JOIN (SELECT collection, sum(length(body) + @Overhead) AS bytes FROM versions WHERE number >= @last GROUP BY collection) r USING (collection)
            """,
            new { Overhead, last = VersionTrail.FirstNumber(_moment.Index) }))
        {
            _sizes.Add(collection, (bytes + recent, recent, first));
        }

        Volatile.Write(ref _bytes, _sizes.Values.Sum(size => size.Bytes));
        _isDue = true;
    }
}
