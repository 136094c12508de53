namespace RestReplicas.Backups.Planning;

/// <summary>The result of <see cref="RestorePlanner"/>.</summary>
internal abstract record RestoreDecision;

/// <summary>Nothing can be decided until this file was opened, and the listing has the result.</summary>
internal sealed record OpenFirst(LocationFile File) : RestoreDecision;

/// <param name="Reason">Why nothing is restored, and what to do, in sentences.</param>
internal sealed record RestoreRefusal(string Reason) : RestoreDecision;

/// <param name="Cluster">The cluster that is restored.</param>
/// <param name="Reached">The last entry of the source. With <c>--at</c>, the restore can end before it, in the last log file.</param>
internal record RestorePlan(ClusterId Cluster, EntryStamp Reached) : RestoreDecision
{
    /// <summary>What was asked for and is not restored, in sentences; null if the plan is complete.</summary>
    public string? Missing { get; init; }

    /// <summary>Facts that the operator should know, and that do not make the plan incomplete.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether the plan takes documents that do not match their hashes.</summary>
    public bool IsDamaged { get; init; }

    public int ExitCode => Missing is null ? 0 : 3;

    public RestorePlan WithMissing(string? sentences) =>
        sentences is null ? this : this with { Missing = Missing is null ? sentences : $"{Missing} {sentences}" };

    public RestorePlan WithNotes(params IEnumerable<string?> notes) => this with { Notes = [.. Notes, .. notes.OfType<string>()] };
}

/// <summary>A backup, and the log files that continue it without a gap. The backup and the first files can be an ancestor's.</summary>
internal sealed record ArchivePlan(ClusterId Cluster, KnownBackup Backup, IReadOnlyList<LogPart> Log, EntryStamp Reached)
    : RestorePlan(Cluster, Reached)
{
    /// <summary>Whether the log goes on to the target of <c>--at</c>, so that no earlier write can be missing.</summary>
    public bool HasReachedTarget { get; init; }
}

/// <summary>The entries of a file up to a position. A parent's file can go on after the position at which its child was restored.</summary>
internal readonly record struct LogPart(LogFile File, Position Through);
