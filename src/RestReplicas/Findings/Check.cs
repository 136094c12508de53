namespace RestReplicas.Findings;

/// <summary>One thing that a cluster depends on.</summary>
/// <param name="Holds">The sentence if nothing was found.</param>
public sealed record Check(string Name, string Holds)
{
    public static readonly Check Leader = new("leader", "A leader has a majority.");
    public static readonly Check Nodes = new("nodes", "All nodes respond, and have caught up.");
    public static readonly Check Voters = new("voters", "Each node that should vote does.");
    public static readonly Check PeerPorts = new("peer-ports", "The running voters reach each other.");
    public static readonly Check PublicPorts = new("public-ports", "No voter finds another's public port closed.");
    public static readonly Check Redis = new("redis", "Each Redis server would grant the lease.");
    public static readonly Check Storage = new("storage", "The nodes have their files and enough space.");
    public static readonly Check Backups = new("backups", "There is a backup, and its location works.");
    public static readonly Check Credentials = new("credentials", "No key, secret or certificate needs attention.");
    public static readonly Check Speed = new("speed", "No machine, disk or network is slow.");
    public static readonly Check Clocks = new("clocks", "The cluster's time is not ahead of the clocks.");
    public static readonly Check Releases = new("releases", "No node reports another release, or an unfinished upgrade.");

    public static readonly IReadOnlyList<Check> All =
        [Leader, Nodes, Voters, PeerPorts, PublicPorts, Redis, Storage, Backups, Credentials, Speed, Clocks, Releases];

    public CheckResult Result(string state, string detail, params string[] nodes) => new(Name, state, detail, nodes);

    public CheckResult Warning(string detail, params string[] nodes) => Result(CheckStates.Warning, detail, nodes);
}
