using RestReplicas.Harness.Disks;

namespace RestReplicas.Benchmarks.Comparing;

/// <summary>The stores of one setup, all up; those whose turn it is not have nothing to do.</summary>
internal sealed class ComparedStores(Setup setup, ComparePlan plan) : IAsyncDisposable
{
    /// <summary>Of every document, before anything is measured: writing takes the longest until it is compiled as it stays.</summary>
    public const int FirstWrites = 6;

    /// <summary>The time in which .NET compiles the code for single requests, which slow rates would take minutes to make hot.</summary>
    private static readonly TimeSpan Compiling = TimeSpan.FromSeconds(3);

    private readonly Dictionary<Store, StoreCluster> _clusters = [];
    private BareKestrel? _bare;

    public async Task Begin(IReadOnlySet<Store> stores, CancellationToken cancelled)
    {
        foreach (var store in stores.Where(store => store != Store.Bare).Order())
        {
            await Begin(store, cancelled);
        }

        await WarmUp(cancelled);
        if (stores.Contains(Store.Bare))
        {
            _bare = await BareKestrel.Begin(cancelled);
        }
    }

    /// <summary>One side's turn. It is warm, and its answers have been looked at, before anything is measured.</summary>
    public async Task<Measurement> Measure(Row row, Side side, CancellationToken cancelled)
    {
        if (side.Store == Store.Bare)
        {
            return await Measure(_bare!.Url, new Mix(BareKestrel.Get), [_bare.Process], row.Connections, cancelled);
        }

        var cluster = _clusters[side.Store];
        var leader = await cluster.Leader(cancelled);
        var (aimed, other) = (side.AtLeader ? leader : (leader + 1) % Testbed.Members, (leader + 2) % Testbed.Members);
        (cluster.Testbed as DistantLoopback)?.SetRoundTrips(row.RoundTrip, other, row.FarRoundTrip);
        await Inject(cluster, other, side.Followers);
        var (url, load) = (cluster.Urls[aimed], side.Load(cluster));
        var measured = await Measure(url, load, cluster.Processes, row.Connections, cancelled);
        var moved = !await cluster.Leads(leader);
        Mend(cluster, other, side.Followers);
        await cluster.WaitUntilWhole(cancelled);
        return moved ? measured with { Fault = "the leader changed" } : measured;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _clusters.Values)
        {
            await cluster.DisposeAsync();
            await cluster.Testbed.DisposeAsync();
        }

        if (_bare is not null)
        {
            await _bare.DisposeAsync();
        }
    }

    private async Task Begin(Store store, CancellationToken cancelled)
    {
        Console.WriteLine($"Starting three nodes ({store})");
        var testbed = setup.IsDistant ? new DistantLoopback() : new Loopback();
        var cluster = await Create(store, testbed);
        _clusters[store] = cluster;
        (testbed as DistantLoopback)?.Processes = () => cluster.MemberProcesses;
        await cluster.Begin(cancelled);
    }

    /// <summary>
    /// The clusters take turns. One that waited for all the others would truncate its WAL, and syncs take longer while the file grows.
    /// </summary>
    private async Task WarmUp(CancellationToken cancelled)
    {
        for (var pass = 1; pass <= FirstWrites; pass++)
        {
            Console.WriteLine($"Writing {Samples.Keys:N0} documents to each cluster: {pass} of {FirstWrites}");
            foreach (var cluster in _clusters.Values)
            {
                await cluster.WriteAll(times: 1, cancelled);
            }
        }

        if (setup.IsDistant)
        {
            await CompileSingleRequests(cancelled);
        }
    }

    private async Task CompileSingleRequests(CancellationToken cancelled)
    {
        foreach (var cluster in _clusters.Values.OfType<Ours>())
        {
            var leader = await cluster.Leader(cancelled);
            await cluster.Load(writes: 1).Drive(cluster.Urls[(leader + 1) % Testbed.Members], connections: 2, Compiling * 2, cancelled);
            await cluster.Load(writes: 0.5, linearizable: true).Drive(cluster.Urls[leader], connections: 2, Compiling, cancelled);
        }
    }

    private async Task<StoreCluster> Create(Store store, Testbed testbed) => store switch
    {
        Store.Etcd => new Etcd(testbed, Logs("etcd")) { HasPeerTls = setup.HasPeerTls },
        Store.Postgres => new Postgres(testbed, Logs("postgresql")),
        Store.OtherBuild => await CreateOurs(testbed, Logs("other-build"), plan.OtherBuild!),
        _ => await CreateOurs(testbed, Logs("restreplicas"), Programs.Replica),
    };

    private async Task<Ours> CreateOurs(Testbed testbed, string logs, string program)
    {
        var settings = setup.SyncMilliseconds == 0 ? [] : await DiskFaults.SlowSyncs(Path.Combine(logs, "disk"), setup.SyncMilliseconds);
        if (setup.IsDistant)
        {
            settings["Writes__OnFollower"] = "Forward";
        }

        return new Ours(testbed, logs, settings) { Program = program, HasPeerTls = setup.HasPeerTls };
    }

    private async Task<Measurement> Measure(Uri url, ILoad load, IEnumerable<int> processes, int connections, CancellationToken cancelled)
    {
        var looked = await load.Drive(url, connections, plan.WarmUp, cancelled, check: true);
        double Cpu() => ProcessTimes.Cpu(processes);
        var before = Cpu();
        var driven = await load.Drive(url, connections, plan.Time, cancelled, cpu: Cpu);
        var cpu = driven.Cpu ?? Cpu() - before;
        var errors = driven.Errors + looked.Errors;
        var fault = errors == 0 ? null : $"{errors} errors {looked.Refusal}".Trim();
        return new(driven.Throughput, driven.P50, driven.P99, cpu * 10_000 / Math.Max(1, driven.Answers), fault) { Lags = driven.Lags };
    }

    private static async Task Inject(StoreCluster cluster, int follower, Followers followers)
    {
        if (followers == Followers.OneDead)
        {
            cluster.Process(follower).Signal(Posix.SigKill);
            await cluster.Ended(follower);
        }
        else if (followers == Followers.OneFrozen)
        {
            cluster.Process(follower).Freeze();
        }
    }

    private static void Mend(StoreCluster cluster, int follower, Followers followers)
    {
        if (followers == Followers.OneDead)
        {
            cluster.Start(follower);
        }
        else if (followers == Followers.OneFrozen)
        {
            cluster.Process(follower).Thaw();
        }
    }

    private string Logs(string name) => Directory.CreateDirectory(Path.Combine(plan.Out, "compare-logs", name)).FullName;
}
