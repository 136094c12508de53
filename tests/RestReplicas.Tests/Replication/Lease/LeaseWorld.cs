using RestReplicas.Replication.Lease;

namespace RestReplicas.Tests.Replication.Lease;

/// <summary>Some real Redis servers, and nodes that contend for the lease on them.</summary>
internal sealed class LeaseWorld : IAsyncDisposable
{
    public const string Key = "restreplicas:lease";

    private readonly List<RedisLease> _leases = [];
    private readonly RecordingLogger _log = new();

    private LeaseWorld(RedisProcess[] servers, LeaseOptions options) => (Servers, Options) = (servers, options);

    public RedisProcess[] Servers { get; }

    public LeaseOptions Options { get; }

    /// <summary>The clock of nodes that are made from now on.</summary>
    public Func<TimeSpan> Time { get; set; } = Clock;

    /// <summary>Nodes that heard of the lease being freed, once per event.</summary>
    public ConcurrentQueue<string> NotifiedNodes { get; } = [];

    /// <summary>The results of all nodes' checks of the servers.</summary>
    public ConcurrentQueue<RedisChecked> Checks { get; } = [];

    /// <param name="callLimit">
    /// By default nothing is limited that a test does not wait for: the machine may be slow. Short, for connections to frozen
    /// servers to be given up.
    /// </param>
    public static async Task<LeaseWorld> Start(int servers, TimeSpan? callLimit = null)
    {
        var processes = await Task.WhenAll(Enumerable.Range(0, servers).Select(_ => RedisProcess.StartNew()));
        return new(processes, new()
        {
            Redis = [.. processes.Select(p => p.Address)],
            Ttl = TimeSpan.FromMinutes(2),
            CallLimit = callLimit ?? TimeSpan.FromSeconds(20),
        });
    }

    public static TimeSpan Clock() => Stopwatch.GetElapsedTime(0);

    /// <summary>A node that is connected to every server.</summary>
    public async Task<RedisLease> Node(string name)
    {
        var lease = Unconnected(name);
        await Eventually.Holds(() => lease.Connected == Servers.Length, () => _log.Text);
        return lease;
    }

    /// <summary>Two nodes that are connected to every server.</summary>
    public async Task<(RedisLease A, RedisLease B)> Pair()
    {
        var b = Node("b");
        return (await Node("a"), await b);
    }

    /// <summary>Acquires the lease, which a busy machine may do too late for the limit of a call.</summary>
    public static Task<LeaseResponse.Granted> Acquire(RedisLease node) =>
        Eventually.NotNull(async () => await node.Acquire() as LeaseResponse.Granted, () => "the lease is granted");

    /// <param name="others">Addresses of further servers.</param>
    public RedisLease Unconnected(string name, params string[] others)
    {
        var lease = new RedisLease(
            Options with { Redis = [.. Options.Redis, .. others] }, Key, new NodeName(name), Time, () => null,
            Report, (_, _) => { }, _log);
        _leases.Add(lease);
        return lease;

        void Report(Input input)
        {
            if (input is RedisChecked check)
            {
                Checks.Enqueue(check);
            }
            else
            {
                NotifiedNodes.Enqueue(name);
            }
        }
    }

    /// <summary>Granted, and on every server: a majority is enough for the answer, the others may still be on their way.</summary>
    public async Task<LeaseResponse.Granted> WaitUntilGrantedOnAllServers(LeaseResponse answer)
    {
        var granted = Assert.IsType<LeaseResponse.Granted>(answer);
        await Eventually.Holds(async () => (await Values()).All(v => v == granted.Token));
        return granted;
    }

    /// <summary>What each server holds; empty for nothing.</summary>
    public Task<string[]> Values() => OnEach($"GET {Key}");

    public Task<string[]> OnEach(string command) =>
        Task.WhenAll(Servers.Select(s => s.Execute(command)));

    public Task DeleteLeaseKey() => OnEach($"DEL {Key}");

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_leases.Select(lease => lease.DisposeAsync().AsTask()));
        await Task.WhenAll(Servers.Select(server => server.DisposeAsync().AsTask()));
    }
}
