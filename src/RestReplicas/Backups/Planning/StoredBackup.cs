namespace RestReplicas.Backups.Planning;

/// <summary>A backup in its storage.</summary>
/// <param name="Stored">When the backup was stored, by the storage's clock.</param>
internal sealed record StoredBackup(BackupName Name, DateTime Stored)
{
    /// <summary>How far in the future a backup's time may be. A later time comes from a wrong clock.</summary>
    private static readonly TimeSpan MaxAhead = TimeSpan.FromHours(1);

    /// <summary>When the backup was made: the time in its name, or the storage's if the name's is implausible; null if both are.</summary>
    public DateTime? Made(DateTime now) => Past(Name.At, now) ?? Past(Stored, now);

    private static DateTime? Past(DateTime time, DateTime now) => time < now + MaxAhead ? time : null;
}
