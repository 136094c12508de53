using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>
/// Tracks the size of the applied log, to decide what can be trimmed. It records a mark (an index and the total size) whenever the size has
/// grown by a fixed step. Entries that are not applied do not count, because they cannot be trimmed. Only the writer adds and trims.
/// </summary>
internal sealed class LogSizeTracker(StorageOptions options, long start, int pageSize)
{
    /// <summary>Approximate overhead of an entry and its outcome, in bytes.</summary>
    private const int Overhead = 48;

    private static readonly Comparer<Mark> ByBytes = Comparer<Mark>.Create((one, other) => one.Bytes.CompareTo(other.Bytes));

    /// <summary>Distance between marks, in bytes: fine enough for the window, with a thousand marks in <c>LogBytes</c>.</summary>
    private readonly long _step = Math.Max(options.LogWindowBytes / 16, options.LogBytes / 1024);
    private readonly List<Mark> _marks = [new(start, Bytes: 0, PageBytes: 0)];
    private readonly AppendedPages _pages = new(pageSize);
    private readonly Lock _marking = new();
    private long _bytes;

    /// <summary>The latest measurement. Can be set from any thread.</summary>
    public LogSpace? Space { get; set; }

    /// <summary>How far the log may be trimmed. Can be read from any thread.</summary>
    public LogBounds Bounds
    {
        get
        {
            using var locked = _marking.EnterScope();
            var size = new LogSize(_bytes - _marks[0].Bytes, _pages.Bytes - _marks[0].PageBytes);
            var limits = LogLimits.For(options, size, Space);
            return new(IndexBefore(limits.Idle), IndexBefore(limits.Full), IndexBefore(limits.Hard))
            {
                Away = IndexBefore(limits.Away),
                Spare = IndexBefore(limits.Spare),
            };
        }
    }

    /// <summary>
    /// Computes the marks at the start from the sizes of applied entries and outcomes. The size of a row of outcomes is divided equally
    /// among its entries. Each query sums up as many entries as fit into a fraction of a step, because reading each size would take a third
    /// of the start time.
    /// </summary>
    public static LogSizeTracker Read(SqliteConnection connection, StorageOptions options, long start, long applied)
    {
        var sizes = new LogSizeTracker(options, start, connection.QuerySingle<int>("PRAGMA page_size"));
        using var lengths = new SqliteStatement(connection, """
            SELECT ifnull((SELECT sum(length(payload)) FROM log WHERE idx BETWEEN ?1 AND ?2), 0) + ifnull((
                SELECT sum(length(outcomes) * (min(last, ?2) - max(first, ?1) + 1) / (last - first + 1)) FROM outcomes
                WHERE last BETWEEN ?1 AND ifnull((SELECT last FROM outcomes WHERE last >= ?2 ORDER BY last LIMIT 1), ?2)), 0)
            """);
        var first = start + 1;
        var entriesPerQuery = 1L;
        while (first <= applied)
        {
            var last = Math.Min(first + entriesPerQuery - 1, applied);
            lengths.Bind(1, first).Bind(2, last).Step();
            var bytes = lengths.Long(0) + ((last - first + 1) * Overhead);
            lengths.Reset();
            if (bytes > sizes._step / 4 && entriesPerQuery > 1)
            {
                entriesPerQuery /= 2;
                continue;
            }

            sizes.AddApplied(last, bytes, entries: last - first + 1);
            first = last + 1;
            if (bytes < sizes._step / 16)
            {
                entriesPerQuery *= 2;
            }
        }

        return sizes;
    }

    /// <summary>Returns true if the bounds may have changed.</summary>
    public bool Add(long index, long bytes) => AddApplied(index, bytes + Overhead, entries: 1);

    /// <summary>Removes marks below the new base, except for the last one, which approximates the base.</summary>
    public void Trim(long through)
    {
        using var locked = _marking.EnterScope();
        var after = _marks.FindIndex(mark => mark.Index > through);
        var gone = (after < 0 ? _marks.Count : after) - 1;
        if (gone > 0)
        {
            _marks.RemoveRange(0, gone);
        }

        _marks[0] = _marks[0] with { Index = Math.Max(through, _marks[0].Index) };
    }

    private bool AddApplied(long index, long bytes, long entries)
    {
        var average = bytes / entries;
        for (var i = 0L; i < entries; i++)
        {
            _pages.Add(average);
        }

        _bytes += bytes;
        if (_bytes - _marks[^1].Bytes < _step)
        {
            return false;
        }

        using var locked = _marking.EnterScope();
        _marks.Add(new Mark(index, _bytes, _pages.Bytes));
        return true;
    }

    /// <summary>The last mark with at least that many bytes after it; otherwise the first mark.</summary>
    private long IndexBefore(long bytes)
    {
        var found = _marks.BinarySearch(new Mark(Index: 0, _bytes - bytes, PageBytes: 0), ByBytes);
        return _marks[found >= 0 ? found : Math.Max(0, ~found - 1)].Index;
    }

    private readonly record struct Mark(long Index, long Bytes, long PageBytes);
}
