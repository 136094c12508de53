namespace RestReplicas.Backups.Planning;

/// <summary>The options of a restore.</summary>
/// <param name="From">The path or URL of the source, for messages.</param>
/// <param name="Now">The time by this machine's clock.</param>
internal sealed record RestoreRequest(string From, DateTime Now)
{
    public RestoreTarget Target { get; init; } = RestoreTarget.Newest;

    /// <summary>The cluster to restore (<c>--line</c>); null for the one that has replaced all others.</summary>
    public ClusterId? ClusterId { get; init; }

    /// <summary>The backup to begin with; null for the newest one that fits.</summary>
    public BackupName? Backup { get; init; }

    /// <summary>Whether damaged data is taken if the source has no intact data (<c>--force</c>).</summary>
    public bool AcceptsDamage { get; init; }

    /// <summary>The operator's command without the options that choose a source, for advice.</summary>
    public string Command { get; init; } = "recover";
}
