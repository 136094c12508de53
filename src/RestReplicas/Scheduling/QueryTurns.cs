using RestReplicas.Common;
using RestReplicas.Storage.Checkpoints;

namespace RestReplicas.Scheduling;

/// <summary>The turns of one query, and its seat among the brief or the long queries. The first turn needs no seat.</summary>
internal sealed class QueryTurns(Scheduler scheduler, ReaderGate gate, ClientId client, CancellationToken cancelled)
{
    private static readonly TimeSpan TurnTime = TimeSpan.FromMilliseconds(3);

    /// <summary>The total time of its turns after which a query counts as long.</summary>
    private static readonly TimeSpan BriefTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan LittleTime = TimeSpan.FromSeconds(1);

    /// <summary>How often a query tries a closed gate again, because the expected end of the checkpoint changes.</summary>
    private static readonly TimeSpan GateInterval = TimeSpan.FromMilliseconds(50);

    private IDisposable? _turn;
    private IDisposable? _seat;
    private GateReader? _reader;
    private long _turnBegan;
    private TimeSpan _used;
    private bool _hasWaitedInVain;

    /// <summary>Whether the query is abandoned if it finds no seat. Otherwise it is told to stop.</summary>
    public bool MayWait { get; init; }

    /// <summary>Makes one attempt, after which the query has neither a turn nor a seat.</summary>
    public async ValueTask<T> Run<T>(Deadline deadline, Func<QueryPause, T> query)
    {
        try
        {
            _turn = await scheduler.Reads.Turns.TryTake(client, 1, deadline.Remaining, cancelled) ?? throw new NoTurnException();
            return await scheduler.Reads.Begin(_turn, RunOnPool);
        }
        finally
        {
            LeaveSeat();
        }

        T RunOnPool()
        {
            _used = TimeSpan.Zero;
            _turnBegan = Stopwatch.GetTimestamp();
            try
            {
                return query(Pause);
            }
            finally
            {
                _turn?.Dispose();
            }
        }
    }

    /// <summary>
    /// Waits until the deadline at most. After half of that time, the query goes to the end of the queue. Under an overload, each query
    /// would otherwise get its seat just before its deadline, and none would finish.
    /// </summary>
    public async ValueTask WaitForSeat(bool isLong, Deadline deadline)
    {
        var lane = LaneOf(isLong);
        var seat = await lane.TryTake(client, 1, deadline.Remaining / 2, cancelled)
            ?? await lane.TryTake(client, 1, deadline.Remaining, cancelled);
        while (seat is not null && !deadline.IsOver && !cancelled.IsCancellationRequested)
        {
            if (TryEnter(seat, isLong, deadline))
            {
                return;
            }

            var wait = deadline.Remaining < GateInterval ? deadline.Remaining : GateInterval;
            await gate.Opened.WaitAsync(wait, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        seat?.Dispose();
        _hasWaitedInVain = true;
    }

    private FairLimiter LaneOf(bool isLong) => isLong ? scheduler.LongQueries : scheduler.BriefQueries;

    private QueryStop? Pause(TimeSpan left)
    {
        cancelled.ThrowIfCancellationRequested();
        var used = _used + Stopwatch.GetElapsedTime(_turnBegan);
        if (used - _used < TurnTime || left == TimeSpan.Zero)
        {
            return _hasWaitedInVain && left < TurnTime ? QueryStop.Busy : null;
        }

        var deadline = Deadline.After(left);

        // The first turn alone does not make a query long, because a busy machine or a disk read may have slowed that turn.
        var isLong = _reader is not null && used > BriefTime;
        var isInLane = _reader is not null && (_reader.IsLong || !isLong);
        var hasSeat = isInLane || TryTakeSeat(isLong, deadline) || (isLong && MayStayBrief(used, left));
        if (!hasSeat && MayWait && !_hasWaitedInVain && left > 2 * used)
        {
            throw new QueryMustWaitException(isLong, Deadline.After(left - (2 * used)));
        }

        if (_reader is null)
        {
            return QueryStop.Busy;
        }

        // If its time ends first, the query finishes without a turn.
        _turn?.Dispose();
        _turn = Block(scheduler.Reads.Turns.TryTake(client, 1, left, cancelled));
        _turnBegan = Stopwatch.GetTimestamp();
        _used = used;
        if (_reader.MustEnd)
        {
            return QueryStop.Disk;
        }

        return hasSeat && !(_hasWaitedInVain && deadline.IsOver) ? null : QueryStop.Busy;
    }

    /// <summary>
    /// Whether a long query keeps its seat among the brief ones, so that a tenth of a second does not wait for a minute. It does for a
    /// little time, if nobody needs that seat, or if it has too little time left to begin again.
    /// </summary>
    private bool MayStayBrief(TimeSpan used, TimeSpan left) =>
        left <= LittleTime || (used <= LittleTime && !scheduler.BriefQueries.HasWaiting && gate.AdmitsBriefQueries);

    private static T Block<T>(ValueTask<T> wait) => wait.AsTask().GetAwaiter().GetResult();

    private bool TryTakeSeat(bool isLong, Deadline deadline)
    {
        var seat = Block(LaneOf(isLong).TryTake(client, 1, TimeSpan.Zero, cancelled));
        if (seat is not null && TryEnter(seat, isLong, deadline))
        {
            return true;
        }

        seat?.Dispose();
        return false;
    }

    private bool TryEnter(IDisposable seat, bool isLong, Deadline deadline)
    {
        if (gate.TryEnter(isLong, deadline) is not { } reader)
        {
            return false;
        }

        LeaveSeat();
        _seat = seat;
        _reader = reader;
        return true;
    }

    private void LeaveSeat()
    {
        _reader?.Dispose();
        _seat?.Dispose();
        _reader = null;
        _seat = null;
    }
}

/// <summary>Ends an attempt of a query, and with it its snapshot.</summary>
/// <param name="deadline">The end of the query's wait, which leaves time for an answer in part.</param>
internal sealed class QueryMustWaitException(bool isLong, Deadline deadline) : OperationCanceledException
{
    public bool IsLong => isLong;

    public Deadline Deadline => deadline;
}
