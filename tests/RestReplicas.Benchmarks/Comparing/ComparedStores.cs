namespace RestReplicas.Benchmarks.Comparing;

/// <summary>The stores, all up; those whose turn it is not have nothing to do.</summary>
internal sealed class ComparedStores(string folder) : IAsyncDisposable
{
    /// <summary>Of every document, before anything is measured: writing takes the longest until it is compiled as it stays.</summary>
    public const int FirstWrites = 6;

    private readonly Dictionary<Store, StoreCluster> _clusters = [];
    private BareKestrel? _bare;

    public async Task Begin(IReadOnlySet<Store> stores, CancellationToken cancelled)
    {
        if (stores.Contains(Store.Ours))
        {
            await Begin(Store.Ours, new Ours(new Loopback(), Logs("restreplicas")), cancelled);
        }

        if (stores.Contains(Store.Etcd))
        {
            await Begin(Store.Etcd, new Etcd(new Loopback(), Logs("etcd")), cancelled);
        }

        if (stores.Contains(Store.Postgres))
        {
            await Begin(Store.Postgres, new Postgres(new Loopback(), Logs("postgresql")), cancelled);
        }

        if (stores.Contains(Store.Bare))
        {
            _bare = await BareKestrel.Begin(cancelled);
        }
    }

    /// <summary>One side's turn. It is warm, and its answers have been looked at, before anything is measured.</summary>
    public async Task<Measurement> Measure(Side side, int connections, TimeSpan warmUp, TimeSpan time, CancellationToken cancelled)
    {
        if (side.Store == Store.Bare)
        {
            return await Measure(_bare!.Url, new Mix(BareKestrel.Get), [_bare.Process], connections, warmUp, time, cancelled);
        }

        var cluster = _clusters[side.Store];
        var leader = await cluster.Leader(cancelled);
        var (aimed, other) = (side.AtLeader ? leader : (leader + 1) % Testbed.Members, (leader + 2) % Testbed.Members);
        await Inject(cluster, other, side.Followers);
        var (url, load) = (cluster.Urls[aimed], side.Load(cluster));
        var measured = await Measure(url, load, cluster.Processes, connections, warmUp, time, cancelled);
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
        }

        if (_bare is not null)
        {
            await _bare.DisposeAsync();
        }
    }

    private async Task Begin(Store store, StoreCluster cluster, CancellationToken cancelled)
    {
        var three = store switch { Store.Ours => "three replicas", Store.Etcd => "three etcd", _ => "three PostgreSQL" };
        Console.WriteLine($"Starting {three} and writing {Samples.Keys:N0} documents {FirstWrites} times");
        _clusters[store] = cluster;
        await cluster.Begin(cancelled);
        await cluster.WriteAll(FirstWrites, cancelled);
    }

    private static async Task<Measurement> Measure(
        Uri url, ILoad load, IEnumerable<int> processes, int connections, TimeSpan warmUp, TimeSpan time, CancellationToken cancelled)
    {
        var looked = await load.Drive(url, connections, warmUp, cancelled, check: true);
        double Cpu() => ProcessTimes.Cpu(processes);
        var before = Cpu();
        var driven = await load.Drive(url, connections, time, cancelled, cpu: Cpu);
        var cpu = driven.Cpu ?? Cpu() - before;
        var errors = driven.Errors + looked.Errors;
        var fault = errors == 0 ? null : $"{errors} errors {looked.Refusal}".Trim();
        return new(driven.Throughput, driven.P50, driven.P99, cpu * 10_000 / Math.Max(1, driven.Answers), fault);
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

    private string Logs(string name) => Directory.CreateDirectory(Path.Combine(folder, "compare-logs", name)).FullName;
}
