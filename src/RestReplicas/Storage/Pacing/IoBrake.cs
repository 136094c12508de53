namespace RestReplicas.Storage.Pacing;

/// <summary>
/// Makes a checkpoint or a copy pause between its parts while small syncs of the WAL are slow. A throttled disk grants its operations for
/// each tenth of a second or so. Without pauses, the checkpoint or copy uses a grant immediately, and every save waits for the next grant.
/// With pauses, it still gets as many operations.
/// </summary>
internal sealed class IoBrake
{
    /// <summary>The size of the largest sync that counts as small. A larger sync may be slow because of its own size.</summary>
    private const long MaxSmallBytes = 512 << 10;

    /// <summary>The part of a sync's delay by which the pause grows.</summary>
    private const double Gain = 0.05;

    /// <summary>The factor by which the pause shrinks after each part.</summary>
    private const double Decay = 0.99;

    private static readonly TimeSpan TolerableSync = TimeSpan.FromMilliseconds(20);

    /// <summary>The longest pause, so that checkpoints finish even on a disk whose syncs are always slow.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(25);

    private long _delayTicks;
    private TimeSpan _pause;

    /// <summary>Records the duration of a sync. Called on the writer's thread.</summary>
    public void RecordSync(TimeSpan took, long bytes)
    {
        if (took > TolerableSync && bytes <= MaxSmallBytes)
        {
            Interlocked.Add(ref _delayTicks, (took - TolerableSync).Ticks);
        }
    }

    /// <summary>Forgets the syncs since the last round, which the checkpoint has not delayed. Called on the checkpoint's thread.</summary>
    public void BeginRound() => Volatile.Write(ref _delayTicks, 0);

    /// <summary>Returns the length of the next pause. Called on the work's thread, after each part.</summary>
    public TimeSpan NextPause()
    {
        var pause = (_pause * Decay) + (TimeSpan.FromTicks(Interlocked.Exchange(ref _delayTicks, 0)) * Gain);
        _pause = pause < MaxPause ? pause : MaxPause;
        return _pause;
    }

    /// <summary>Sleeps for <see cref="NextPause"/>, unless that is under a millisecond, and would only give the processor away.</summary>
    public void Pause()
    {
        if (NextPause() is { TotalMilliseconds: >= 1 } pause)
        {
            Thread.Sleep(pause);
        }
    }
}
