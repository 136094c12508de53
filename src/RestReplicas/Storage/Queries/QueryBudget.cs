using RestReplicas.Common;

namespace RestReplicas.Storage.Queries;

/// <summary>Counts what a query reads, lets other work pass, and tells when a plan must give way or the query must stop.</summary>
internal sealed class QueryBudget(DocumentQuery query, CancellationToken cancelled)
{
    /// <summary>
    /// The work between two pauses: about a millisecond if all pages are in memory, in the units of <see cref="Model.Json.WorkBudget"/>.
    /// </summary>
    private const long WorkBetweenPauses = 1 << 20;

    /// <summary>The work between two clock readings: a few rows, which take milliseconds if they come from the disk.</summary>
    private const long WorkBetweenClockReadings = 4 << 10;

    /// <summary>The work that each plan may do, however late it begins. So a small page is not cut short on a slow machine.</summary>
    private const long MinWork = 4 << 20;

    /// <summary>Finding a row or a key takes as long as searching about this many bytes.</summary>
    private const int RowOverhead = 256;

    private const int KeyOverhead = 64;

    private static readonly TimeSpan TimeBetweenPauses = TimeSpan.FromMilliseconds(1);

    /// <summary>The time after which a plan counts as having done <see cref="MinWork"/>, because its pages come from the disk.</summary>
    private static readonly TimeSpan MinWorkTime = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest time that is counted between two pauses, because the whole process may have stood still.</summary>
    private static readonly TimeSpan LongestStretch = MinWorkTime / 8;

    /// <summary>The work charged for each row. It is high with a schema, because checking even a small document may take long.</summary>
    private readonly long _rowOverhead = query.UsesSchema ? MinWork : RowOverhead;

    private Deadline _deadline = Deadline.After(query.Limits.Time);
    private long _rowsLeft = long.MaxValue;
    private long _bytesLeft = long.MaxValue;
    private long _keysLeft;
    private long _rowsLeftOfPlan;
    private long _workOfPlan;
    private long _workSincePause;
    private long _readsClockAt = WorkBetweenClockReadings;
    private long _resumedAt = Stopwatch.GetTimestamp();
    private TimeSpan _timeOfPlan;
    private QueryStop? _interruption;
    private Func<TimeSpan>? _reserve;

    /// <summary>The number of documents that all plans have read.</summary>
    public long Rows { get; private set; }

    /// <summary>Why the query must stop; null while the query may go on.</summary>
    public QueryStop? Stop => _rowsLeft <= 0 || _bytesLeft <= 0 || _keysLeft < 0 ? QueryStop.ScanLimit : _interruption;

    /// <summary>Whether the plan may read no further document.</summary>
    public bool IsSpent => _rowsLeftOfPlan <= 0 || Stop is not null;

    /// <summary>Allows as many documents as the limits do, whatever was read before.</summary>
    public void Renew(Deadline deadline)
    {
        _deadline = deadline;
        _rowsLeft = query.Limits.Rows ?? long.MaxValue;
        _bytesLeft = query.Limits.Bytes ?? long.MaxValue;
        Begin(maxRows: long.MaxValue);
    }

    /// <summary>Starts a plan.</summary>
    public void Begin(long maxRows)
    {
        _rowsLeftOfPlan = maxRows;
        _keysLeft = query.Limits.Keys;
        Reserve(null);
    }

    /// <summary>Starts a phase of a plan, which ends some time before the deadline.</summary>
    /// <param name="time">Returns the time to reserve; null for none.</param>
    public void Reserve(Func<TimeSpan>? time)
    {
        _reserve = time;
        _workOfPlan = 0;
        _timeOfPlan = TimeSpan.Zero;
        _interruption = null;
    }

    public void Interrupt(QueryStop reason) => _interruption = reason;

    public void CountDocument(int bytes)
    {
        Rows++;
        _rowsLeft--;
        _rowsLeftOfPlan--;
        _bytesLeft -= bytes;
        CountWork(bytes + _rowOverhead);
    }

    /// <summary>
    /// Counts the documents that a helper has dropped. Returns false instead if a limit ends among the documents that the helper read.
    /// </summary>
    public bool TryCount(Prefiltered piece)
    {
        var rows = piece.Dropped + piece.Kept.Count;
        if (rows >= Math.Min(_rowsLeft, _rowsLeftOfPlan) || piece.DroppedBytes + piece.KeptBytes >= _bytesLeft)
        {
            return false;
        }

        Rows += piece.Dropped;
        _rowsLeft -= piece.Dropped;
        _rowsLeftOfPlan -= piece.Dropped;
        _bytesLeft -= piece.DroppedBytes;
        return true;
    }

    /// <summary>Counts a row of another collection. Returns false if the query must stop.</summary>
    public bool TryCountSkippedRow()
    {
        CountWork(RowOverhead);
        return _interruption is null;
    }

    /// <summary>Counts an index key. Returns false if the query must stop.</summary>
    public bool TryCountKey(int bytes)
    {
        _keysLeft--;
        CountWork(bytes + KeyOverhead);
        return _keysLeft >= 0 && _interruption is null;
    }

    /// <param name="work">In the units of <see cref="Model.Json.WorkBudget"/>. A unit takes about as long as searching a byte.</param>
    public void CountWork(long work)
    {
        _workOfPlan += work;
        _workSincePause += work;
        if (_workSincePause >= _readsClockAt)
        {
            var stretch = Stopwatch.GetElapsedTime(_resumedAt);
            if (stretch >= TimeBetweenPauses || _workSincePause >= WorkBetweenPauses)
            {
                Pause(stretch);
            }

            _readsClockAt = _workSincePause + WorkBetweenClockReadings;
        }
    }

    /// <param name="stretch">The time since the last pause.</param>
    private void Pause(TimeSpan stretch)
    {
        _workSincePause = 0;
        _timeOfPlan += stretch < LongestStretch ? stretch : LongestStretch;
        cancelled.ThrowIfCancellationRequested();
        var stop = query.Limits.Pause?.Invoke(_deadline.Remaining);
        _resumedAt = Stopwatch.GetTimestamp();
        if (_workOfPlan >= MinWork || _timeOfPlan >= MinWorkTime)
        {
            var isLate = _deadline.Remaining <= (_reserve?.Invoke() ?? TimeSpan.Zero);
            _interruption ??= stop ?? (isLate ? QueryStop.Time : null);
        }
    }
}
