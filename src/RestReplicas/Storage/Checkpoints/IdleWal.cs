namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Decides when the WAL's file gives its space back: when hardly anything was written for a while. A busy node keeps the file, because a
/// sync takes longer in a file that grows. The class reads no clock and no file.
/// </summary>
internal sealed class IdleWal(TimeSpan idleTime)
{
    /// <summary>
    /// A node that writes fewer bytes within the idle time counts as idle, so that a lease or a monitor's writes make no difference.
    /// </summary>
    private const long IdleBytes = 1 << 20;

    /// <summary>The smallest WAL file that is truncated. A shorter file is not worth a checkpoint.</summary>
    private const long MinFileBytes = 8 << 20;

    private TimeSpan _busyAt;
    private long _writtenWhenBusy;

    /// <summary>Returns the time at which the file should be truncated; null if the file is short.</summary>
    /// <param name="written">All bytes that were ever written to the WAL.</param>
    public TimeSpan? DueAt(long fileBytes, long written, TimeSpan now)
    {
        if (written - _writtenWhenBusy >= IdleBytes)
        {
            _writtenWhenBusy = written;
            _busyAt = now;
        }

        return fileBytes >= MinFileBytes ? _busyAt + idleTime : null;
    }

    /// <summary>Records an attempt to truncate the file. If readers made it fail, the next attempt waits for the idle time again.</summary>
    public void RecordAttempt(TimeSpan now) => _busyAt = now;
}
