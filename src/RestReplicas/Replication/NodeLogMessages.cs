using RestReplicas.Configuration.Loading;

namespace RestReplicas.Replication;

internal static partial class NodeLogMessages
{
    [LoggerMessage(
        1, LogLevel.Information, "{Node} starts with RestReplicas {Version}: log through {Last}, applied through {Applied}, disk {Disk}")]
    public static partial void Started(this ILogger log, NodeName node, string version, Position last, Position applied, DiskId disk);

    [LoggerMessage(39, LogLevel.Information, "{Node} listens: clients use {PublicUrl} and peers use {PeerUrl}")]
    public static partial void Listens(this ILogger log, string node, string publicUrl, string peerUrl);

    [LoggerMessage(40, LogLevel.Information, "Derived from the host name and Cluster:Voters: {Settings}")]
    public static partial void Derived(this ILogger log, DerivedSettings settings);

    [LoggerMessage(
        43, LogLevel.Information, "With less than one processor, .NET runs with {Variables}. If one was not set, it has restarted")]
    public static partial void AdaptedToQuota(this ILogger log, string variables);

    [LoggerMessage(42, LogLevel.Information, "{Node} has created the new, empty cluster {Cluster}, with the voters {Voters}")]
    public static partial void Created(this ILogger log, NodeName node, ClusterId cluster, string voters);

    [LoggerMessage(2, LogLevel.Information, "Stopped")]
    public static partial void Stopped(this ILogger log);

    [LoggerMessage(3, LogLevel.Critical, "Stopped, because a safety rule was broken: {Alarm}")]
    public static partial void Halted(this ILogger log, string alarm, Exception? cause);

    [LoggerMessage(4, LogLevel.Error, "A save failed; restarting from the database")]
    public static partial void SaveFailed(this ILogger log, Exception cause);

    [LoggerMessage(5, LogLevel.Warning, "Restarted from the database: log through {Last}, applied through {Applied}")]
    public static partial void Restarted(this ILogger log, Position last, Position applied);

    [LoggerMessage(7, LogLevel.Error, "Could not restart from the database; trying again every second. {Why}")]
    public static partial void RestartFailed(this ILogger log, string why, Exception? cause);

    [LoggerMessage(38, LogLevel.Warning, "A save found no space on the disk; restarting from the database")]
    public static partial void SaveFoundNoSpace(this ILogger log);

    [LoggerMessage(20, LogLevel.Warning, "The disk failed to sync: the database was written anew, and is now in {Generation}")]
    public static partial void Rebuilt(this ILogger log, string generation);

    [LoggerMessage(6, LogLevel.Warning, "The database did not close cleanly; the next start will recover it")]
    public static partial void CloseFailed(this ILogger log);

    [LoggerMessage(8, LogLevel.Error, "The entries after {Previous} cannot be read for a follower")]
    public static partial void BatchUnreadable(this ILogger log, Position previous, Exception cause);

    [LoggerMessage(21, LogLevel.Warning, "The entry at {Position} was damaged on this disk and was replaced with a copy from another node")]
    public static partial void EntryRepaired(this ILogger log, Position position);

    [LoggerMessage(9, LogLevel.Critical, "The state on this node is damaged and is no longer read: {Why}")]
    public static partial void StateDamaged(this ILogger log, string why);

    [LoggerMessage(19, LogLevel.Critical, "{Note}")]
    public static partial void DiskQuarantined(this ILogger log, string note);

    [LoggerMessage(33, LogLevel.Critical, "The states of the voters differ at index {Index}, and no majority agrees on one")]
    public static partial void StatesDiffer(this ILogger log, long index);

    [LoggerMessage(30, LogLevel.Information, "The replica stops to change its database: {Why}")]
    public static partial void SwitchingDatabase(this ILogger log, string why);

    [LoggerMessage(31, LogLevel.Information, "The snapshot at {Position} is in place")]
    public static partial void Installed(this ILogger log, Position position);

    [LoggerMessage(
        34,
        LogLevel.Warning,
        "{RolledBack} writes are not in the leader's log and were rolled back here; no majority ever had them. "
        + "GET /cluster/rolled-back shows them.")]
    public static partial void RolledBack(this ILogger log, long rolledBack);

    [LoggerMessage(32, LogLevel.Error, "The database could not be replaced and is unchanged")]
    public static partial void DatabaseNotReplaced(this ILogger log, Exception cause);

    [LoggerMessage(10, LogLevel.Information, "{Node} is elected leader of term {Term}, log through {Last}")]
    public static partial void Elected(this ILogger log, NodeName node, Term term, Position last);

    [LoggerMessage(11, LogLevel.Information, "{Node} serves as leader of term {Term}")]
    public static partial void Serves(this ILogger log, NodeName node, Term term);

    [LoggerMessage(12, LogLevel.Warning, "{Node} no longer leads (term {Term}): {Reason}")]
    public static partial void SteppedDown(this ILogger log, NodeName node, Term term, string reason);

    [LoggerMessage(37, LogLevel.Warning, "{Node} hands leadership over to {Successor}. {Why}")]
    public static partial void HandsOver(this ILogger log, NodeName node, NodeName successor, string why);

    [LoggerMessage(13, LogLevel.Information, "{Node} was not elected: {Reason}")]
    public static partial void CampaignFailed(this ILogger log, NodeName node, string reason);

    [LoggerMessage(14, LogLevel.Information, "{Node} follows {Leader} in term {Term}")]
    public static partial void Follows(this ILogger log, NodeName node, NodeName leader, Term term);

    [LoggerMessage(15, LogLevel.Warning, "{Node} no longer receives messages from {Leader}")]
    public static partial void LeaderSilent(this ILogger log, NodeName node, NodeName leader);

    [LoggerMessage(16, LogLevel.Information, "Lease: {Before} → {After}")]
    public static partial void LeaseChanged(this ILogger log, LeaseState before, LeaseState after);

    [LoggerMessage(17, LogLevel.Warning, "Cluster:Voters names {Configured}; the configuration in force names {InForce}")]
    public static partial void VotersDiffer(this ILogger log, string configured, string inForce);

    [LoggerMessage(18, LogLevel.Error, "Refused {Peer}: it belongs to another cluster")]
    public static partial void OtherClusterRefused(this ILogger log, NodeName peer);

    [LoggerMessage(35, LogLevel.Warning, "[{Topic}] {Sentence}")]
    public static partial void Warned(this ILogger log, string topic, string sentence);

    [LoggerMessage(41, LogLevel.Information, "[{Topic}] The warning has ended")]
    public static partial void WarningEnded(this ILogger log, string topic);

    [LoggerMessage(
        36,
        LogLevel.Warning,
        "'{Directory}' contains all documents, and its permissions let other users of this machine read them. "
        + "To change that: chmod 700 {QuotedDirectory}")]
    public static partial void DirectoryOpenToOthers(this ILogger log, string directory, string quotedDirectory);
}
