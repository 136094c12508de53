namespace RestReplicas.Backups.Planning;

/// <summary>What is to be restored.</summary>
/// <param name="Location">The directory or bucket, for advice.</param>
/// <param name="Now">The time by this machine's clock.</param>
internal sealed record RestoreRequest(string Location, DateTime Now)
{
    /// <summary>The time whose state is restored (<c>--at</c>); null for the newest state.</summary>
    public DateTime? At { get; init; }

    /// <summary>The cluster to restore (<c>--line</c>); null for the one that has replaced all others.</summary>
    public ClusterId? ClusterId { get; init; }

    /// <summary>The backup to begin with; null for the newest one that fits.</summary>
    public BackupName? Backup { get; init; }

    public DateTime Until => At ?? DateTime.MaxValue;
}

/// <summary>The answer of <see cref="RestorePlanner"/>.</summary>
internal abstract record RestoreDecision;

/// <summary>Nothing can be decided until this file was opened, and the listing has the result.</summary>
internal sealed record OpenFirst(LocationFile File) : RestoreDecision;

/// <param name="Reason">Why nothing is restored, and what to do, in sentences.</param>
internal sealed record RestoreRefusal(string Reason) : RestoreDecision;

/// <summary>A backup, and the log files that continue it without a gap.</summary>
/// <param name="Cluster">The cluster that is restored. The backup and the first files can be its ancestors'.</param>
/// <param name="Reached">The last position in the files. With <c>--at</c>, the restore can end before it, in the last file.</param>
/// <param name="ReachedAt">The time of that position.</param>
/// <param name="Missing">What was asked for and is not in these files, in sentences; null if nothing is known to be missing.</param>
internal sealed record RestorePlan(
    ClusterId Cluster, KnownBackup Backup, IReadOnlyList<LogPart> Log, Position Reached, DateTime ReachedAt, string? Missing)
        : RestoreDecision;

/// <summary>The entries of a file up to a position. A parent's file can go on after the position at which its child was restored.</summary>
internal readonly record struct LogPart(LogFile File, Position Through);
