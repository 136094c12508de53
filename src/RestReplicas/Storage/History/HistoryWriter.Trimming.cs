using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

// Trims the history by age and size. The oldest versions of the collection with the largest history are removed first.
internal sealed partial class HistoryWriter
{
    /// <summary>The number of rows that one step reads. It is small, so that the writer soon checks its time limit again.</summary>
    private const int StepRows = 200;

    /// <summary>The history may exceed its limit by this part of the limit, so that not every write is followed by a step.</summary>
    private const int SlackDivisor = 64;

    /// <summary>
    /// For each collection, the number up to which all its versions are removed. It cannot be derived from where the history begins: a
    /// short disk or a damaged version moves that beginning, and leaves the rows before it.
    /// </summary>
    private readonly Dictionary<string, long> _searched = [];

    /// <summary>
    /// For each collection whose oldest versions must stay so that a deletion can be undone, the time until which they stay. Only for level
    /// 8, during the upgrade from 1.0.2776.
    /// </summary>
    private readonly Dictionary<string, long> _protectedUntil = [];
    private bool _isDue;

    /// <summary>The size from which the history is trimmed without waiting for the next interval.</summary>
    private long _dueAbove = long.MaxValue;

    /// <summary>Whether there may be something to trim.</summary>
    public bool IsDue => _isDue || Bytes > Math.Min(DiskLimit, _dueAbove);

    /// <summary>The size of the whole history. Can be read from any thread.</summary>
    public long Bytes => _sizes.Total;

    /// <summary>
    /// Whether the disk is short of space. The history is then removed, and nothing is added to it. Can be set from any thread.
    /// </summary>
    public bool IsShort { get; set; }

    /// <summary>The size up to which the history leaves room for copies (<c>HistoryRoom</c>). Can be set from any thread.</summary>
    public long Room { get; set; } = long.MaxValue;

    private long DiskLimit => IsShort ? 0 : Room;

    /// <summary>Removes some of the versions that exceed the limits.</summary>
    /// <param name="now">
    /// The time by this node's clock. The log's time is used if it is earlier, so that nothing is removed too early.
    /// </param>
    /// <param name="others">The number of bytes in the database that are not history.</param>
    public void Trim(long now, long others)
    {
        now = Math.Min(now, removals.Hidden.Now);
        var (firstPoint, hasMorePoints) = _restorePoints.Trim(now - (long)options.Keep.TotalMilliseconds);
        if (hasMorePoints || RemoveForgotten() || RemoveUnreachable(firstPoint))
        {
            return;
        }

        var limit = FindLimit(now, others);
        _dueAbove = limit + (limit / SlackDivisor) ?? long.MaxValue;
        _isDue = TrimTowards(Math.Min(DiskLimit, limit ?? long.MaxValue))
            || (limit is null && TrimToDefaultLimit(now, Math.Max(others, options.LeastDefaultBytes)));
        _sizes.Write();
    }

    /// <summary>Removes versions until the history takes at most this many bytes, however long that takes.</summary>
    public void TrimTo(long bytes)
    {
        while (Bytes > bytes)
        {
            RemoveOldestOf(_sizes.Largest);
        }

        _sizes.Write();
    }

    /// <summary>Drops the history of a collection up to and including a damaged version.</summary>
    public void Drop(string collection, long through)
    {
        _sizes.BeginAt(collection, through + 1);
        _sizes.Write();
    }

    /// <summary>Marks the former versions of a document as forgotten, so that nobody can read them.</summary>
    /// <param name="trail">The document's links to its former versions, if the document exists.</param>
    public void Forget(string collection, string id, ReadOnlySpan<byte> trail)
    {
        var last = VersionTrail.Last(trail);
        if (last == 0 && FindLast(collection, id) is var (deleted, _))
        {
            last = deleted.Number;
            rows.UnmarkLast(last);
        }

        MarkForgotten(last, kept: 0);
    }

    /// <summary>Marks a version, and with it the earlier ones of its document.</summary>
    /// <param name="number">0 if there is no version.</param>
    /// <param name="kept">The newest earlier version that stays; 0 if none does, as always below <see cref="ClusterLevel.Lives"/>.</param>
    private void MarkForgotten(long number, long kept)
    {
        if (number > kept)
        {
            var values = RecordsLives ? "@number, @kept" : "@number";
            connection.Execute($"INSERT OR IGNORE INTO forgotten VALUES ({values})", new { number, kept });
            _isDue = true;
        }
    }

    /// <summary>Removes some of the versions that are marked as forgotten. Returns false if there are none.</summary>
    private bool RemoveForgotten()
    {
        // Limit the query, because Dapper would otherwise read all rows.
        var (marked, kept) = connection.QueryFirstOrDefault<(long, long)>(
            $"SELECT number, {(RecordsLives ? "kept" : "0")} FROM forgotten LIMIT 1");
        var next = marked;
        var bytesBefore = Bytes;
        for (var left = StepRows; next > kept && left > 0 && bytesBefore - Bytes < RemovalStep.MaxBytes; left--)
        {
            next = RemoveAndFindPrevious(next);
        }

        connection.Execute("DELETE FROM forgotten WHERE number = @marked", new { marked });
        MarkForgotten(next, kept);
        _sizes.Write();
        return marked != 0;
    }

    /// <summary>
    /// Removes a version. Returns the number of the previous one; 0 if there is none, or if the version was removed before.
    /// </summary>
    private long RemoveAndFindPrevious(long number)
    {
        if (FindFormer(number) is not var (version, collection))
        {
            return 0;
        }

        Remove(number, collection, version.Bytes);
        return VersionTrail.Last(version.Meta.Trail);
    }

    /// <summary>Removes some of the versions that ended before the first restore point. Returns false if there are none.</summary>
    private bool RemoveUnreachable(long firstPoint)
    {
        if (_format.HasAuthors)
        {
            connection.Execute("DELETE FROM emptiers WHERE idx < @firstPoint", new { firstPoint });
        }

        if (_format.HasRequestNames)
        {
            RequestSteps.Trim(connection, firstPoint);
        }

        var versions = ReadOldest(from: 0, to: VersionTrail.FirstNumber(firstPoint));
        foreach (var version in RemovalStep.Take(versions, version => version.Bytes))
        {
            Remove(version.Number, version.Collection, version.Bytes);
        }

        _sizes.Write();
        return versions.Count > 0;
    }

    /// <summary>Returns null for the default limit below <see cref="ClusterLevel.AllVersions"/>, which has exceptions.</summary>
    private long? FindLimit(long now, long others)
    {
        if (options.Bytes > 0)
        {
            return options.Bytes;
        }

        return _format.HasAllVersions ? HistoryLimit.Update(connection, now, others, Bytes, options.LeastDefaultBytes) : null;
    }

    /// <summary>Takes one step toward a size. Returns false if the history is within it.</summary>
    private bool TrimTowards(long limit)
    {
        if (Bytes <= limit)
        {
            return false;
        }

        RemoveOldestOf(_sizes.Largest);
        return true;
    }

    /// <summary>
    /// Takes one step toward the default limit of level 8. That limit shrinks when documents are deleted, so it spares a collection whose
    /// oldest versions were deleted lately, and does not count it against the others. Returns false if the history is within the limit.
    /// </summary>
    private bool TrimToDefaultLimit(long now, long limit)
    {
        if (Bytes <= limit)
        {
            return false;
        }

        var (largest, total) = _sizes.Measure(isLeftOut: collection => _protectedUntil.GetValueOrDefault(collection) > now);
        if (largest is null || total <= limit)
        {
            return false;
        }

        var undoTime = (long)options.UndoTime.TotalMilliseconds;
        var versions = ReadOldestOf(largest);
        var deletions = versions.FindAll(old => old.Collection == largest && old.DeletedAt + undoTime > now);
        if (deletions.Count > 0)
        {
            _protectedUntil[largest] = deletions.Max(old => old.DeletedAt) + undoTime;
        }
        else
        {
            Remove(largest, versions);
        }

        return true;
    }

    private void RemoveOldestOf(string collection) => Remove(collection, ReadOldestOf(collection));

    /// <summary>Reads the next versions that may belong to a collection, with those of others between them.</summary>
    private List<OldVersion> ReadOldestOf(string collection) =>
        ReadOldest(from: _searched.GetValueOrDefault(collection) + 1, to: long.MaxValue);

    /// <param name="oldest">The result of <see cref="ReadOldestOf"/>.</param>
    private void Remove(string collection, List<OldVersion> oldest)
    {
        var versions = RemovalStep.Take(oldest, version => version.Collection == collection ? version.Bytes : 0);
        foreach (var version in versions.Where(version => version.Collection == collection))
        {
            Remove(version.Number, collection, version.Bytes);
            _sizes.BeginAt(collection, VersionTrail.IndexOf(version.Number) + 1);
        }

        if (versions.Count == 0)
        {
            _sizes.Clear(collection);
        }

        _searched[collection] = versions.Count == 0 ? 0 : versions[^1].Number;
    }

    /// <summary>Reads the first versions of all collections with numbers in a range.</summary>
    private List<OldVersion> ReadOldest(long from, long to)
    {
        using var row = connection.Rent("""
            SELECT number, collection, length(body), deleted_at, until, ended_at, hash FROM versions
            WHERE number >= ?1 AND number < ?2 ORDER BY number LIMIT ?3
            """);
        row.Bind(1, from).Bind(2, to).Bind(3, StepRows);
        var versions = new List<OldVersion>();
        while (row.Step())
        {
            var number = row.Long(0);
            var deletedAt = row.Long(3);
            var endedAt = row.Long(5);
            if (row.Long(4) < VersionTrail.IndexOf(number))
            {
                deletedAt = endedAt; // its collection was emptied before the entry that replaced or removed its row
            }
            else if (DocumentRow.Metadata.Parse(row.Blob(6)).IsIdReused)
            {
                // Versions that were not stored may lie between its end and the deletion.
                deletedAt = Math.Max(deletedAt, endedAt + RestorePointTable.Interval);
            }

            versions.Add(new(number, Collection: row.Text(1), Bytes: row.Long(2), deletedAt));
        }

        return versions;
    }

    private void Remove(long number, string collection, long bodyBytes)
    {
        rows.DeleteFormer(number);
        _sizes.RemoveVersion(collection, bodyBytes, isRecent: VersionTrail.IndexOf(number) >= _restorePoints.LastLastingIndex);
    }

    /// <param name="DeletedAt">When its document was deleted, in Unix milliseconds; 0 if it was not.</param>
    private readonly record struct OldVersion(long Number, string Collection, long Bytes, long DeletedAt);
}
