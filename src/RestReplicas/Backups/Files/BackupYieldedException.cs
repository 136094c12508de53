namespace RestReplicas.Backups.Files;

/// <summary>A scheduled backup, or its check, was cancelled to make room for a snapshot.</summary>
internal sealed class BackupYieldedException()
    : IOException("Its disk has no space for both a backup and a snapshot, so the backup has given way. Enlarge the disk.");
