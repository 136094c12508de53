namespace RestReplicas.Backups.Planning;

/// <summary>Times of backups and log entries. All are in UTC.</summary>
internal static class Times
{
    /// <summary>How much clocks that are right can differ.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <param name="timestamp">The timestamp of a log entry, in Unix milliseconds.</param>
    public static DateTime Of(long timestamp) => DateTime.UnixEpoch.AddTicks(timestamp * TimeSpan.TicksPerMillisecond);

    /// <summary>The time in Unix milliseconds, as log entries have it.</summary>
    public static long TimestampOf(DateTime time) => (time - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Drops what a name cannot hold, so that a time equals the one that is read from the name.</summary>
    public static DateTime Truncate(DateTime time, long unitTicks) => time.AddTicks(-(time.Ticks % unitTicks));

    /// <summary>Whether a time is before a limit. Also true if the time is unknown, or there is no limit.</summary>
    public static bool MayBeBefore(DateTime? time, DateTime? limit) => time is null || limit is null || time < limit;

    public static DateTime Latest(IEnumerable<DateTime> times) => times.DefaultIfEmpty(DateTime.UnixEpoch).Max();

    /// <summary>A time for messages. It has milliseconds, because <c>--at</c> with a rounded time would restore another state.</summary>
    public static string Text(DateTime time) => time.ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>The time as <c>--at</c> takes it.</summary>
    public static string Argument(DateTime time) => time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);
}
