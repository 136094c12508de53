namespace RestReplicas.Storage.Log;

/// <summary>Describes the log and the state in a database or a snapshot, without entries and documents.</summary>
/// <param name="Log">The base, the last index, and all terms since the first entry.</param>
/// <param name="Configurations">The configuration in force at the base, if any, then those in the log, in order.</param>
/// <param name="LastTimestamp">
/// The timestamp of the last entry, even if it was trimmed; 0 if there was none. Unix milliseconds.
/// </param>
/// <param name="Digest">The digest of the state at <paramref name="Applied"/>.</param>
public sealed record StoredLog(
    LogTerms Log,
    IReadOnlyList<(long Index, ClusterConfiguration Configuration)> Configurations,
    Position Applied,
    long LastTimestamp,
    Digest Digest)
{
    /// <summary>The last configuration; null if there is none.</summary>
    public ClusterConfiguration? Configuration => Configurations is [.., var (_, last)] ? last : null;
}
