namespace RestReplicas.Storage.Pacing;

/// <summary>Copies of the database that keep the WAL from restarting, at one moment.</summary>
/// <param name="TimeLeft">The time that the copies will still take at their speed so far.</param>
/// <param name="WalRoom">The free disk space that neither the copies nor the reserve need.</param>
internal readonly record struct CopyOutlook(TimeSpan TimeLeft, long WalRoom);
