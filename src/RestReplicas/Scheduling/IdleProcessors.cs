namespace RestReplicas.Scheduling;

/// <summary>
/// Lends free turns of a pool to a scan. A free turn is not enough, because most requests use a processor without a turn. So now and then,
/// the scan reads a piece alone, and this class measures how many processors the node has used meanwhile.
/// </summary>
internal sealed class IdleProcessors(WorkPool pool, ClientId client) : IScanHelpers
{
    private const int PiecesPerMeasurement = 12;

    /// <summary>A processor counts as idle if at most this share of it is used.</summary>
    private const double ToleratedUse = 0.15;

    private long _pieces;
    private long _measuredFrom;
    private TimeSpan _usedBefore;
    private int _idle;

    /// <summary>The maximum number of helpers. Each helper needs a connection with a cache of its own.</summary>
    public int MaxCount => Math.Min(pool.Turns.Seats - 1, 3);

    /// <summary>The number of rows in a piece, which is about one turn's work.</summary>
    public int PieceRows => 4096;

    public bool MustYield => pool.Turns.HasWaiting;

    public int CountAvailable()
    {
        var piece = _pieces++ % PiecesPerMeasurement;
        if (piece == 0)
        {
            _measuredFrom = Stopwatch.GetTimestamp();
            _usedBefore = Environment.CpuUsage.TotalTime;
            return 0;
        }

        if (piece == 1)
        {
            var used = (Environment.CpuUsage.TotalTime - _usedBefore) / Stopwatch.GetElapsedTime(_measuredFrom);
            _idle = (int)Math.Clamp(pool.Turns.Seats - used + ToleratedUse, 0, MaxCount);
        }

        return _idle;
    }

    public Task<T>? TryBegin<T>(Func<T> work) => pool.Turns.TakeIfFree(client, 1) is { } turn ? pool.Begin(turn, work) : null;
}
