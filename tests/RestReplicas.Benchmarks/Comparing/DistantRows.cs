namespace RestReplicas.Benchmarks.Comparing;

/// <summary>The rows with a delay between the members, and with requests that arrive at random times.</summary>
internal static class DistantRows
{
    /// <summary>Enough for 500 requests a second that take 100 ms.</summary>
    private const int Connections = 64;

    private const int FarMilliseconds = 100;
    private static readonly Setup Distant = new(IsDistant: true);

    private static readonly IReadOnlyList<Kind> Kinds =
    [
        new("distant", "writes", Distant),
        new("distant-forwarded", "writes through a follower", Distant) { AtLeader = false },
        new("distant-far", $"writes with one follower at {FarMilliseconds} ms", Distant) { HasFarFollower = true },
        new("distant-reads", "linearizable reads on the leader", Distant) { Request = store => store.Get(linearizable: true) },
        new("distant-tls", "writes with TLS between the nodes", Distant with { HasPeerTls = true }),
        new("distant-disk", "writes with syncs of 2 ms", Distant with { SyncMilliseconds = 2 }),
    ];

    public static IEnumerable<string> Words => Kinds.Select(kind => kind.Word);

    /// <param name="roundTrips">In milliseconds.</param>
    /// <param name="rates">In requests a second.</param>
    public static IEnumerable<Row> For(IReadOnlyList<int> roundTrips, IReadOnlyList<int> rates) =>
        from kind in Kinds
        from roundTrip in roundTrips
        from rate in rates
        select RowOf(kind, roundTrip, rate);

    private static Row RowOf(Kind kind, int roundTrip, int rate)
    {
        var ours = new Side(Store.Ours, "", kind.AtLeader, cluster => new RandomArrivals(kind.Request((HttpStore)cluster), rate));
        var hasEtcd = kind.Setup.SyncMilliseconds == 0;
        var name = string.Create(CultureInfo.InvariantCulture, $"{kind.Name}, {roundTrip} ms, {rate} a second");
        return new(kind.Word, name, Connections, hasEtcd ? [ours, ours with { Store = Store.Etcd }] : [ours], hasEtcd ? Latencies(1) : [])
        {
            Setup = kind.Setup,
            RoundTrip = TimeSpan.FromMilliseconds(roundTrip),
            FarRoundTrip = TimeSpan.FromMilliseconds(kind.HasFarFollower ? FarMilliseconds : roundTrip),
        };
    }

    public static Quotient[] Latencies(int against) => [new("p50", against, m => m.P50), new("p99", against, m => m.P99)];

    private sealed record Kind(string Word, string Name, Setup Setup)
    {
        public bool AtLeader { get; init; } = true;

        public bool HasFarFollower { get; init; }

        public Func<HttpStore, Exchange> Request { get; init; } = store => store.Put;
    }
}
