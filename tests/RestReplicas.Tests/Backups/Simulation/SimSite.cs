using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>One location, the clusters that use it, and what an operator can do with them.</summary>
internal sealed class SimSite(int seed, bool isUnsorted = false)
{
    /// <summary>A little more than nodes take to list the location again.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(121);

    private readonly Random _random = new(seed);

    public SimLocation Location { get; } = new(new(seed)) { IsUnsorted = isUnsorted };

    public List<SimCluster> Clusters { get; } = [];

    /// <summary>All keys that were ever used.</summary>
    public List<BackupKey> Keys { get; } = [];

    public SimOperator Operator => field ??= new(Location, Clusters, Keys);

    /// <summary>The settings of new clusters.</summary>
    public BackupOptions Options { get; set; } = new() { To = "location" };

    public BackupKey NewKey()
    {
        Keys.Add(new($"secret{Keys.Count}", $"key{Keys.Count}"));
        return Keys[^1];
    }

    /// <param name="ahead">By how much the cluster's clocks are ahead from its first entry on.</param>
    public SimCluster Create(int nodes = 1, BackupKey? key = null, bool isEarlierRelease = false, TimeSpan ahead = default) =>
        Start([], nodes, key, isEarlierRelease, _ => null, ahead);

    /// <summary>Starts the cluster that <c>recover</c> has made.</summary>
    public SimCluster Start(SimRestore restore, int nodes = 1, bool isEarlierRelease = false)
    {
        var parent = restore.Cluster!;
        var shared = restore.History[^1].Position;
        return Start(
            restore.History,
            nodes,
            parent.Keys[0],
            isEarlierRelease,
            id => Succession.OriginOf(new(SimNode.Name, id, parent.Id, shared, Operator.Clock), restore.Seen));
    }

    /// <summary>Gives all running nodes the time to notice what others have written, and to answer it.</summary>
    public async Task Settle(int rounds = 2)
    {
        for (var round = 0; round < rounds; round++)
        {
            Location.Now += Round;
            foreach (var cluster in Clusters)
            {
                await cluster.Poll();
            }
        }
    }

    public async Task Pass(TimeSpan time)
    {
        Location.Now += time;
        await Settle();
    }

    public async Task PassDays(int days)
    {
        for (var day = 0; day < days; day++)
        {
            await Pass(TimeSpan.FromDays(1));
        }
    }

    /// <param name="keys">Null for all that were ever used.</param>
    public Task<SimRestore> Recover(
        DateTime? at = null, SimCluster? line = null, IReadOnlyCollection<BackupKey>? keys = null, BackupName? from = null) =>
        Operator.FromLocation(at is { } time ? RestoreTarget.Before(time) : RestoreTarget.Newest, line, keys, from);

    private SimCluster Start(
        IReadOnlyList<Entry> history,
        int nodes,
        BackupKey? key,
        bool isEarlierRelease,
        Func<ClusterId, string?> origin,
        TimeSpan ahead = default)
    {
        var cluster = new SimCluster(Location, _random, history)
        {
            Options = Options,
            Ahead = ahead,
            IsEarlierRelease = isEarlierRelease,
            Keys = [.. Enumerable.Repeat(key ?? BackupKey.None, nodes)],
        };
        cluster.Origin = isEarlierRelease ? null : origin(cluster.Id);
        Clusters.Add(cluster);
        Location.Now += TimeSpan.FromSeconds(1);
        cluster.Start();
        return cluster;
    }
}
