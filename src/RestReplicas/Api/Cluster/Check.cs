using RestReplicas.Peers;

namespace RestReplicas.Api.Cluster;

/// <summary>One thing that a cluster depends on.</summary>
/// <param name="Holds">The sentence if nothing was found.</param>
/// <param name="Topics">The beginnings of the topics of the nodes' findings that belong to this check.</param>
internal sealed record Check(string Name, string Holds, params string[] Topics)
{
    public static readonly Check Leader = new("leader", "A leader has a majority.", "majority", "related", "bootstrap");

    public static readonly Check Nodes = new("nodes", "All nodes respond, and have caught up.", "snapshot", "name");

    public static readonly Check Voters = new("voters", "Each node that should vote does.", "voters");

    public static readonly Check PeerPorts = new("peer-ports", "The running voters reach each other.", "peer-port", "batches");

    public static readonly Check PublicPorts = new("public-ports", "No voter finds another's public port closed.", "public", "leader-port");

    public static readonly Check Redis = new("redis", "Each Redis server would grant the lease.", "lease");

    public static readonly Check Storage = new(
        "storage", "The nodes have their files and enough space.", "storage", "space", "files", "history", "addresses", "lineage");

    public static readonly Check Backups = new(
        "backups",
        "There is a backup, and its location works.",
        ["backup", "log", "fork", "restore", "old backups", "unknown backups", "other clusters", "revoked-keys-backup"]);

    public static readonly Check Credentials = new(
        "credentials",
        "No key, secret or certificate needs attention.",
        ["access", "keys", "revocation", "revoked-keys", "credential", "certificate", "tls", "forwarding"]);

    public static readonly Check Speed = new("speed", "No machine, disk or network is slow.", "machine", "disk", "network");

    public static readonly Check Clocks = new("clocks", "The cluster's time is not ahead of the clocks.", "clocks");

    public static readonly Check Releases = new("releases", "No node reports another release, or an unfinished upgrade.", "level");

    public static readonly IReadOnlyList<Check> All =
        [Leader, Nodes, Voters, PeerPorts, PublicPorts, Redis, Storage, Backups, Credentials, Speed, Clocks, Releases];

    /// <summary>The topic of another release may be unknown. Its finding still shows.</summary>
    public static Check Of(string topic) =>
        All.FirstOrDefault(check => check.Topics.Any(start => topic.StartsWith(start, StringComparison.Ordinal))) ?? Nodes;

    public CheckResult Result(string state, string detail, params string[] nodes) => new(Name, state, detail, nodes);

    public CheckResult Warning(string detail, params string[] nodes) => Result(CheckStates.Warning, detail, nodes);
}
