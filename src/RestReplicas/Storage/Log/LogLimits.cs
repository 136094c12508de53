namespace RestReplicas.Storage.Log;

/// <summary>One measurement of the space that the log competes for.</summary>
/// <param name="Used">The bytes in the database's used pages, including the log.</param>
/// <param name="Spare">The bytes by which the used pages can grow before the disk is short of space.</param>
internal sealed record LogSpace(long Used, long Spare);

/// <param name="Bytes">The size of the entries, in which the limits and their settings count.</param>
/// <param name="PageBytes">The size of their pages, in which the database and the disk count.</param>
internal readonly record struct LogSize(long Bytes, long PageBytes)
{
    /// <summary>Returns the bytes of such entries that fit into a space.</summary>
    public long FittingInto(long space) => PageBytes > Bytes ? (long)(space * ((double)Bytes / PageBytes)) : space;
}

/// <summary>The bytes of log that are kept after each of the <see cref="LogBounds"/>.</summary>
internal readonly record struct LogLimits(long Idle, long Away, long Full, long Hard, long Spare)
{
    /// <param name="space">The measured space; null if it is not measured, as without a reserve.</param>
    public static LogLimits For(StorageOptions options, LogSize log, LogSpace? space)
    {
        var window = options.LogWindowBytes;
        if (space is null)
        {
            return new(Idle: window, Away: window, Full: options.LogBytes, Hard: 4 * options.LogBytes, Spare: window);
        }

        // The log leaves as much room as it takes, for the WAL and for new documents.
        var hard = Math.Max(window, log.FittingInto((log.PageBytes / 2) + (space.Spare / 2)));

        // The log that may never be needed also yields to the history, and leaves room for copies, which would contain it.
        var snapshot = space.Used - log.PageBytes;
        var largestFile = ((double)space.Used + space.Spare) / (1 + options.RoomForCopies);
        var spare = Math.Max(window, log.FittingInto((long)largestFile - snapshot));
        var worthKeeping = Math.Clamp(log.FittingInto(snapshot), window, spare);
        var full = options.LogBytes == StorageOptions.AutomaticLogBytes ? Math.Max(options.LogBytes, worthKeeping) : options.LogBytes;
        return new(Idle: window, Away: Math.Min(worthKeeping, full), full, hard, spare);
    }
}
