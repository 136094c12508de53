using RestReplicas.Peers;

namespace RestReplicas.Replication.Status;

/// <summary>Converts a status to the terms of the HTTP API.</summary>
public static class NodeStatusExtensions
{
    /// <summary>The leader's public URL, which may be this node's own. Null if no leader is known, or if its heartbeats are overdue.</summary>
    public static string? LeaderUrl(this NodeStatus status) =>
        (status.View.Role == Role.Leader ? status.Address : status.LeaderElsewhere)?.PublicUrl;

    /// <summary>The role that clients see: a candidate counts as a follower.</summary>
    public static string RoleName(this NodeStatus status) => status.View.Role switch
    {
        Role.Leader => "leader",
        Role.Learner => "learner",
        _ => "follower",
    };

    public static string Word(this LeaseState state) => state switch
    {
        LeaseState.NotConfigured => "not-configured",
        LeaseState.Held => "held",
        LeaseState.Failsafe => "failsafe",
        _ => "none",
    };

    /// <summary>The status that this node reports to its peers.</summary>
    public static PeerStatus ToPeerStatus(this NodeStatus status, Moment now)
    {
        var view = status.View;
        return new(status.Name.Value)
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
            Digest = new(status.Digest.Index, status.Digest.Digest.Version, status.Digest.Digest.Sum.ToString("x32", CultureInfo.InvariantCulture)),
            LogFrom = view.Base + 1,
            Damage = status.Damage,
            StorageLow = status.StorageLow,
            Lease = view.Lease.State.Word(),
            Draining = status.Draining,
            LastError = status.LastError,
            LastRefusal = view.Refusal,
            ConfiguredVoters = [.. status.ConfiguredVoters.Select(name => name.Value)],
            Cluster = view.Configuration?.Cluster.ToString(),
            Leader = view.Leader?.Value,
            LeaderHeard = view.LeaderHeard,
            StalenessMs = view.Freshness?.Staleness(now)?.TotalMilliseconds,
            Voters = view.Configuration is { } c ? [.. c.Voters.Select(v => new PeerStatus.VoterStatus(v.Name.Value, v.Disk.ToString()))] : null,
            Followers = [.. view.Followers.Select(f => new PeerStatus.FollowerStatus(
                f.Name.Value, f.Disk?.ToString(), f.Address?.PublicUrl, f.Match, f.LastAnswerAgo?.TotalMilliseconds, f.Counts))],
            Warnings = status.Warnings,
            Version = ProductVersion.Version,
            MaxLevel = ClusterLevel.Newest,
            Level = view.Level,
        };
    }
}
