namespace RestReplicas.Storage.Log;

/// <summary>One measurement of the space that the log competes for.</summary>
/// <param name="Used">The bytes in the database's used pages, including the log.</param>
/// <param name="Spare">The bytes by which the used pages can grow before the disk is short of space.</param>
internal sealed record LogSpace(long Used, long Spare);

/// <summary>The bytes of log that are kept after each of the <see cref="LogBounds"/>.</summary>
internal readonly record struct LogLimits(long Idle, long Away, long Full, long Hard, long Spare)
{
    /// <param name="space">The measured space; null if it is not measured, as without a reserve.</param>
    public static LogLimits For(StorageOptions options, long logBytes, LogSpace? space)
    {
        var window = options.LogWindowBytes;
        if (space is null)
        {
            return new(Idle: window, Away: window, Full: options.LogBytes, Hard: 4 * options.LogBytes, Spare: window);
        }

        // The log leaves as much room as it takes, for the WAL and for new documents.
        var hard = Math.Max(window, (logBytes / 2) + (space.Spare / 2));

        // The log that may never be needed also yields to the history, and leaves room for copies, which would contain it.
        var snapshot = space.Used - logBytes;
        var largestFile = ((double)space.Used + space.Spare) / (1 + options.RoomForCopies);
        var spare = Math.Max(window, (long)largestFile - snapshot);
        var worthKeeping = Math.Clamp(snapshot, window, spare);
        var full = options.LogBytes == StorageOptions.AutomaticLogBytes ? Math.Max(options.LogBytes, worthKeeping) : options.LogBytes;
        return new(Idle: window, Away: Math.Min(worthKeeping, full), full, hard, spare);
    }
}
