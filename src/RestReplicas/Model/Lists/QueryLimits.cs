namespace RestReplicas.Model.Lists;

/// <param name="Documents">Maximum number of documents on a page.</param>
/// <param name="Rows">Maximum number of documents read to fill a page.</param>
/// <param name="Bytes">Maximum size of the bodies read to fill a page, in bytes.</param>
/// <param name="PageBytes">
/// Maximum size of the bodies on a page, in bytes. It applies only if it is below the limit in the settings. A page
/// has at least one document.
/// </param>
public sealed record QueryLimits(int Documents, long? Rows, long? Bytes, long PageBytes = long.MaxValue)
{
    /// <summary>The maximum number of index entries that are counted or searched for one plan, on a thread that takes no turns.</summary>
    public long Keys { get; init; } = long.MaxValue;

    /// <summary>The time after which the query stops.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.MaxValue;

    /// <summary>Lets other work run during the query; null if the query takes no turns.</summary>
    public QueryPause? Pause { get; init; }

    /// <summary>The threads that can help with a scan; null if the query has only its own thread.</summary>
    public IScanHelpers? Helpers { get; init; }
}

/// <summary>Lets other work pass. A query calls it about every millisecond. Returns null if the query may go on.</summary>
/// <param name="left">The time that the query has left, and so may wait.</param>
public delegate QueryStop? QueryPause(TimeSpan left);

/// <summary>The reason why a query ends before its answer is whole.</summary>
public enum QueryStop
{
    Time,

    /// <summary><see cref="QueryLimits.Rows"/>, <see cref="QueryLimits.Bytes"/> or <see cref="QueryLimits.Keys"/>.</summary>
    ScanLimit,

    /// <summary>The query's snapshot keeps the WAL from restarting, and the WAL is too large or the disk is low on space.</summary>
    Disk,

    /// <summary>Other long queries have had all snapshots.</summary>
    Busy,

    /// <summary>There is no memory for more groups.</summary>
    Memory,
}
