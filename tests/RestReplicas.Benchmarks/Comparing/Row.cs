namespace RestReplicas.Benchmarks.Comparing;

internal enum Store
{
    Ours,
    OtherBuild,
    Etcd,
    Postgres,
    Bare,
}

/// <summary>What has happened to one of the followers, before the load begins.</summary>
internal enum Followers
{
    Alive,
    OneDead,
    OneFrozen,
}

/// <summary>One bar of a row: whom the load is for, and which.</summary>
/// <param name="Grpc">Of etcd: by its native protocol, not through its JSON gateway.</param>
internal sealed record Side(
    Store Store, string Words, bool AtLeader, Func<StoreCluster, ILoad> Load, Followers Followers = Followers.Alive, bool Grpc = false)
{
    public string Name => Words.Length > 0 ? $"{StoreName}, {Words}" : StoreName;

    private string StoreName => Store switch
    {
        Store.Ours => "RestReplicas",
        Store.OtherBuild => "other build",
        Store.Etcd => Grpc ? "etcd, gRPC" : "etcd, JSON gateway",
        Store.Postgres => "PostgreSQL",
        _ => "bare Kestrel",
    };
}

/// <summary>The first side's figure divided by another side's.</summary>
/// <param name="Against">Which side of the row.</param>
internal sealed record Quotient(string Figure, int Against, Func<Measurement, double> Of);

/// <summary>One comparison, of the first side with the others.</summary>
internal sealed record Row(string Word, string Name, int Connections, IReadOnlyList<Side> Sides, IReadOnlyList<Quotient> Quotients)
{
    private const int Many = 64;

    public static readonly IReadOnlyList<Row> All =
    [
        new("writes-64", "writes, 64 connections", Many, Writes, [Throughput(1), P99(1), Cpu(1), Throughput(2), Throughput(3)]),
        new("writes-256", "writes, 256 connections", 256, Writes, [Throughput(1), Throughput(2), Throughput(3)]),
        new("writes-1", "writes, 1 connection", 1, Writes, [Throughput(1), Throughput(2), Throughput(3)]),
        new(
            "local",
            "local reads on a follower, 64 connections",
            Many,
            [
                new(Store.Ours, "local", AtLeader: false, Local),
                new(Store.Etcd, "serializable", AtLeader: false, Local),
                new(Store.Etcd, "serializable", AtLeader: false, _ => EtcdGrpc.Get(linearizable: false), Grpc: true),
                new(Store.Bare, "constant answer", AtLeader: false, Local),
                new(Store.Postgres, "on a standby", AtLeader: false, Local),
            ],
            [Throughput(1), Throughput(2), Throughput(3), Throughput(4)]),
        new(
            "linearizable-leader",
            "linearizable reads on the leader, 64 connections",
            Many,
            [
                new(Store.Ours, "linearizable", AtLeader: true, Linearizable),
                new(Store.Etcd, "linearizable", AtLeader: true, Linearizable),
                new(Store.Etcd, "linearizable", AtLeader: true, _ => EtcdGrpc.Get(linearizable: true), Grpc: true),
                new(Store.Ours, "local", AtLeader: true, Local),
                new(Store.Postgres, "on the primary", AtLeader: true, Local),
            ],
            [Throughput(1), Throughput(2), Throughput(3), Throughput(4)]),
        new(
            "linearizable-follower",
            "linearizable reads on a follower, 64 connections",
            Many,
            [
                new(Store.Ours, "", AtLeader: false, Linearizable),
                new(Store.Etcd, "", AtLeader: false, Linearizable),
                new(Store.Etcd, "", AtLeader: false, _ => EtcdGrpc.Get(linearizable: true), Grpc: true),
            ],
            [Throughput(1), Throughput(2)]),
        new(
            "mix",
            "90 % reads, 10 % writes on the leader, 64 connections",
            Many,
            [
                new(Store.Ours, "local reads", AtLeader: true, Mixed),
                new(Store.Etcd, "serializable reads", AtLeader: true, Mixed),
                new(Store.Postgres, "", AtLeader: true, Mixed),
            ],
            [Throughput(1), Throughput(2)]),
        Without("dead", "writes with a follower dead, 64 connections", Followers.OneDead, "one dead"),
        Without("frozen", "writes with a follower frozen, 64 connections", Followers.OneFrozen, "one frozen"),
    ];

    public Setup Setup { get; init; } = new();

    /// <summary>The round trip between the members, if they are distant.</summary>
    public TimeSpan RoundTrip { get; init; }

    /// <summary>The round trip to one of the followers.</summary>
    public TimeSpan FarRoundTrip { get; init; }

    /// <summary>The kind of lag that the row measures; null for a row of throughput and latency.</summary>
    public LagKind? Lag { get; init; }

    /// <summary>Adds a side like the first one, but for the other build.</summary>
    public Row WithOtherBuild() => this with
    {
        Sides = [.. Sides, Sides[0] with { Store = Store.OtherBuild }],
        Quotients = [.. Quotients, .. Setup.IsDistant ? DistantRows.Latencies(Sides.Count) : [Throughput(Sides.Count)]],
    };

    private static Row Without(string word, string name, Followers followers, string words) => new(
        word,
        name,
        Many,
        [
            new(Store.Ours, words, AtLeader: true, Writing, followers),
            new(Store.Ours, "all alive", AtLeader: true, Writing),
            new(Store.Etcd, words, AtLeader: true, Writing, followers),
            new(Store.Etcd, "all alive", AtLeader: true, Writing),
        ],
        [Throughput(1)]);

    private static Side[] Writes =>
    [
        new(Store.Ours, "", AtLeader: true, Writing),
        new(Store.Etcd, "", AtLeader: true, Writing),
        new(Store.Etcd, "", AtLeader: true, _ => EtcdGrpc.Put, Grpc: true),
        new(Store.Postgres, "", AtLeader: true, Writing),
    ];

    private static ILoad Writing(StoreCluster cluster) => cluster.Load(writes: 1);

    private static ILoad Local(StoreCluster cluster) => cluster.Load(writes: 0);

    private static ILoad Linearizable(StoreCluster cluster) => cluster.Load(writes: 0, linearizable: true);

    private static ILoad Mixed(StoreCluster cluster) => cluster.Load(writes: 0.1);

    private static Quotient Throughput(int against) => new("throughput", against, m => m.Throughput);

    private static Quotient P99(int against) => new("p99", against, m => m.P99);

    private static Quotient Cpu(int against) => new("CPU", against, m => m.Cpu);
}
