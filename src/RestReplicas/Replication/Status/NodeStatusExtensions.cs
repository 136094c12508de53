using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication.Status;

/// <summary>Converts a status to the terms of the HTTP API.</summary>
public static class NodeStatusExtensions
{
    /// <summary>
    /// The leader's public URL, which may be this node's own. Null if no leader is known, or if its heartbeats are overdue.
    /// </summary>
    public static string? LeaderUrl(this NodeStatus status) =>
        (status.View.Role == Role.Leader ? status.Address : status.LeaderElsewhere)?.PublicUrl;

    /// <summary>The role that clients see: a candidate counts as a follower.</summary>
    public static string RoleName(this NodeStatus status) => status.View.Role switch
    {
        Role.Leader => "leader",
        Role.Learner => "learner",
        _ => "follower",
    };

    /// <summary>
    /// Returns why this node cannot serve reads, or null. To serve them, a node needs a staleness bound, which it has once it has applied
    /// everything that a leader had committed at some point.
    /// </summary>
    public static string? WhyNotReady(this NodeStatus status, ClockReading now, TimeSpan? bound = null) => status switch
    {
        { Draining: true } => "This node is stopping.",
        { Damage: not null } => "This node's state is damaged, and must be replaced by a copy from another node.",
        { View.AwaitsRaise: true } => "This node's data has an older format, until a leader has raised the cluster's level.",
        { View.Freshness: null } => "This node has not caught up with a leader yet.",
        { View.Freshness: { } freshness } when bound is not null && !(freshness.Staleness(now) <= bound) =>
            "This node is staler than maxStaleness allows.",
        _ => null,
    };

    public static string Word(this LeaseState state) => state switch
    {
        LeaseState.NotConfigured => "not-configured",
        LeaseState.Held => "held",
        LeaseState.Failsafe => "failsafe",
        _ => "none",
    };

    /// <summary>The status that this node reports to its peers.</summary>
    public static PeerStatus ToPeerStatus(this NodeStatus status, ClockReading now)
    {
        var view = status.View;
        var (index, digest) = status.Digest;
        return new PeerStatus(status.Name.Value)
        {
            Role = view.Role.ToString().ToLowerInvariant(),
            Serving = view.Serving,
            Disk = status.Disk.ToString(),
            Term = view.Term.Value,
            PublicUrl = status.Address.PublicUrl,
            PeerUrl = status.Address.PeerUrl,
            Last = view.Last.ToString(),
            Saved = view.Saved,
            Commit = view.Commit,
            Applied = status.Applied.ToString(),
            Digest = new NodeReport.DigestStatus(index, digest.Version, digest.Sum.ToString("x32", CultureInfo.InvariantCulture)),
            LogFrom = view.Base + 1,
            Damage = status.Damage,
            StorageLow = status.StorageLow,
            StorageFull = view.StorageFull ? true : null,
            Lease = view.Lease.State.Word(),
            Draining = status.Draining,
            LastError = status.LastError,
            LastRefusal = view.Refusal,
            ConfiguredVoters = [.. status.ConfiguredVoters.Select(name => name.Value)],
            Cluster = view.Configuration?.Cluster.ToString(),
            Leader = view.Leader?.Value,
            LeaderHeard = view.LeaderHeard,
            StalenessMs = view.Freshness?.Staleness(now)?.TotalMilliseconds,
            Voters = view.Configuration is { } configuration ? [.. configuration.Voters.Select(ToVoterStatus)] : null,
            Followers = [.. view.Followers.Select(ToFollowerStatus)],
            Warnings = status.Warnings,
            Version = ProductVersion.Version,
            Level = view.Level,
        };
    }

    private static PeerStatus.VoterStatus ToVoterStatus(Voter voter) => new(voter.Name.Value, voter.Disk.ToString());

    private static PeerStatus.FollowerStatus ToFollowerStatus(FollowerView follower) => new(
        follower.Name.Value,
        follower.Disk?.ToString(),
        follower.Address?.PublicUrl,
        follower.Match,
        follower.LastAnswerAgo?.TotalMilliseconds,
        follower.Counts)
    {
        PeerUrl = follower.Address?.PeerUrl,
    };
}
