using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Past;

// Trims the history by age and size. The oldest versions of the collection with the largest history are removed first.
internal sealed partial class HistoryWriter
{
    /// <summary>The number of rows that one step reads. It is small, so that the writer soon checks its time limit again.</summary>
    private const int StepRows = 200;

    /// <summary>Without <see cref="HistoryOptions.Bytes"/>, the history may be as large as the rest of the file, or this large.</summary>
    private const long LeastDefaultBytes = 1L << 30;

    /// <summary>
    /// For each collection, the number up to which all its versions are removed. It cannot be derived from where the history begins: a
    /// short disk or a damaged version moves that beginning, and leaves the rows before it.
    /// </summary>
    private readonly Dictionary<string, long> _searched = [];
    private bool _isDue;
    private SqliteStatement? _findFormer;

    /// <summary>Whether there may be something to trim.</summary>
    public bool IsDue => _isDue || Bytes > DiskLimit;

    /// <summary>The size of the whole history. Can be read from any thread.</summary>
    public long Bytes => _sizes.Total;

    /// <summary>
    /// Whether the disk is short of space. The history is then removed, and nothing is added to it. Can be set from any thread.
    /// </summary>
    public bool IsShort { get; set; }

    /// <summary>The size up to which the history leaves room for copies (<see cref="HistoryRoom"/>). Can be set from any thread.</summary>
    public long Room { get; set; } = long.MaxValue;

    private long DiskLimit => IsShort ? 0 : Room;

    /// <summary>Writes the changed sizes, once per transaction.</summary>
    public void WriteSizes() => _sizes.Write();

    /// <summary>Removes some of the versions that exceed the limits.</summary>
    /// <param name="now">
    /// The time by this node's clock. The log's time is used if it is earlier, so that nothing is removed too early.
    /// </param>
    /// <param name="others">The number of bytes in the file that are not history.</param>
    public void Trim(long now, long others)
    {
        RemoveMomentsBefore(Math.Min(now, removals.Hidden.Now) - (long)options.Keep.TotalMilliseconds);
        if (RemoveForgotten() || RemoveUnreachable())
        {
            return;
        }

        var configured = options.Bytes > 0 ? options.Bytes : Math.Max(others, LeastDefaultBytes);
        _isDue = Bytes > Math.Min(DiskLimit, configured);
        if (_isDue)
        {
            RemoveFromLargest();
        }

        WriteSizes();
    }

    /// <summary>Removes versions until the history takes at most this many bytes, however long that takes.</summary>
    public void TrimTo(long bytes)
    {
        while (Bytes > bytes)
        {
            RemoveFromLargest();
        }

        WriteSizes();
    }

    /// <summary>Drops the history of a collection up to and including a damaged version.</summary>
    public void Drop(string collection, long through)
    {
        _sizes.BeginAt(collection, through + 1);
        WriteSizes();
    }

    /// <summary>Marks the former versions of a document as forgotten, so that nobody can read them.</summary>
    /// <param name="trail">The document's links to its former versions, if the document exists.</param>
    public void Forget(string collection, string id, ReadOnlySpan<byte> trail)
    {
        var last = VersionTrail.Last(trail);
        if (last == 0 && FindDeleted(collection, id) is { } deleted)
        {
            last = deleted.Number;
            rows.SetDeletedAt(last, time: 0);
        }

        MarkForgotten(last);
        _isDue = true;
    }

    /// <summary>Marks a version, and with it all earlier ones of its document.</summary>
    /// <param name="number">0 if there is no version.</param>
    private void MarkForgotten(long number)
    {
        if (number > 0)
        {
            connection.Execute("INSERT OR IGNORE INTO forgotten VALUES (@number)", new { number });
        }
    }

    /// <summary>Keeps the last moment before the time, because a read of that time needs it.</summary>
    private void RemoveMomentsBefore(long time) => connection.Execute(
        "DELETE FROM moments WHERE idx < (SELECT idx FROM moments WHERE timestamp < @time ORDER BY timestamp DESC, idx DESC LIMIT 1)",
        new { time });

    /// <summary>Removes some of the versions that are marked as forgotten. Returns false if there are none.</summary>
    private bool RemoveForgotten()
    {
        var marked = connection.QueryFirstOrDefault<long>("SELECT number FROM forgotten");
        var next = marked;
        for (var left = StepRows; next != 0 && left > 0; left--)
        {
            next = RemoveAndFindPrevious(next);
        }

        connection.Execute("DELETE FROM forgotten WHERE number = @marked", new { marked });
        MarkForgotten(next);
        WriteSizes();
        return marked != 0;
    }

    /// <summary>
    /// Removes a version. Returns the number of the previous one; 0 if there is none, or if the version was removed before.
    /// </summary>
    private long RemoveAndFindPrevious(long number)
    {
        _findFormer ??= connection.Prepare($"SELECT {DocumentRow.Header.Columns}, collection FROM versions WHERE number = ?1");
        if (!_findFormer.Bind(1, number).Step())
        {
            _findFormer.Reset();
            return 0;
        }

        var version = DocumentRow.Header.Read(_findFormer);
        var collection = _findFormer.Text(DocumentRow.Header.AppendedColumn);
        _findFormer.Reset();
        Remove(number, collection, version.Bytes);
        return VersionTrail.Last(version.Trail);
    }

    /// <summary>Removes some of the versions that ended before the first moment. Returns false if there are none.</summary>
    private bool RemoveUnreachable()
    {
        var firstMoment = connection.QuerySingle<long>("SELECT ifnull(min(idx), 0) FROM moments");
        var versions = ReadOldest(from: 0, to: VersionTrail.FirstNumber(firstMoment));
        foreach (var version in versions)
        {
            Remove(version.Number, version.Collection, version.Bytes);
        }

        return versions.Count > 0;
    }

    /// <summary>Removes some of the oldest versions of the collection with the largest history.</summary>
    private void RemoveFromLargest()
    {
        var collection = _sizes.Largest;
        var versions = ReadOldest(from: _searched.GetValueOrDefault(collection) + 1, to: long.MaxValue);
        foreach (var version in versions.Where(version => version.Collection == collection))
        {
            Remove(version.Number, collection, version.Bytes);
        }

        if (versions.Count == 0)
        {
            _sizes.Clear(collection);
        }

        var last = versions.Count == 0 ? 0 : versions[^1].Number;
        _searched[collection] = last;
        _sizes.BeginAt(collection, VersionTrail.IndexOf(last) + 1);
    }

    /// <summary>Reads the first versions of all collections with numbers in a range.</summary>
    private List<(long Number, string Collection, long Bytes)> ReadOldest(long from, long to) => connection.Query<(long, string, long)>(
        "SELECT number, collection, length(body) FROM versions WHERE number >= @from AND number < @to ORDER BY number LIMIT @StepRows",
        new { from, to, StepRows }).AsList();

    private void Remove(long number, string collection, long bodyBytes)
    {
        rows.DeleteFormer(number);
        _sizes.RemoveVersion(collection, bodyBytes, isRecent: VersionTrail.IndexOf(number) >= _lastMoment.Index);
    }
}
