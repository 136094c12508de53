using RestReplicas.Operations.Verification;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Harness.Load;

/// <summary>
/// Clients that write and read all the time and record every response, and the check of these records: those of
/// <c>restreplicas verify</c>, in a collection of their own.
/// </summary>
internal sealed class Workload : IAsyncDisposable
{
    private const int KeysAtOnce = 4;

    /// <summary>Writes by which a client shows that it gets on.</summary>
    private const int Some = 5;

    /// <summary>For a response. It is longer than the time limits that clients send along.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static int _workloads;

    private readonly TestCluster _cluster;
    private readonly int _seed;
    private readonly string _collection = string.Create(CultureInfo.InvariantCulture, $"load{Interlocked.Increment(ref _workloads)}");
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<HttpClient> _http = [];
    private readonly List<RecordingClient> _clients = [];
    private readonly List<Task> _running = [];
    private readonly FeedReader _feed;

    private Workload(TestCluster cluster, int seed)
    {
        (_cluster, _seed) = (cluster, seed);
        _feed = new(Addresses(cluster.Nodes), _collection, Http(new ConnectErrorHandler(new() { AllowAutoRedirect = false, UseCookies = false, UseProxy = false }), Patience));
    }

    public TimeSpan Now => _watch.Elapsed;

    /// <summary>All that was asked until now, and what came of it.</summary>
    public IReadOnlyList<Operation> Operations => [.. _clients.SelectMany(client => client.Operations).OrderBy(operation => operation.Sent)];

    /// <summary>Requests that had no effect, or whose outcome is unknown.</summary>
    public IEnumerable<Operation> Failures =>
        Operations.Where(o => o is { Outcome: OperationOutcome.Never, ToldLost: false } or { Outcome: OperationOutcome.Unknown, Accepted: false });

    /// <param name="clients">They send requests to all nodes, with time limits so short that some fail.
    /// None: see <see cref="AddClients"/>.</param>
    public static async Task<Workload> Start(TestCluster cluster, int clients = 4, int seed = 1)
    {
        var load = new Workload(cluster, seed);
        await load._feed.Begin();
        load._running.Add(Task.Run(() => load._feed.Follow(load._stop.Token)));
        load.AddClients(clients, cluster.Nodes, load._http[0]);
        return load;
    }

    /// <summary>More clients, for which an error is a failure: see <see cref="RetryingHandler"/>.</summary>
    public void AddClients(int clients, IReadOnlyList<ReplicaProcess> nodes, bool repeats = false) =>
        AddClients(clients, nodes, Http(new RetryingHandler(Addresses(nodes), repeats), Eventually.Limit));

    /// <summary>Until every client has had some writes acknowledged that it sent after this call.</summary>
    public Task WaitForProgress()
    {
        var from = Now;
        return Eventually.Holds(
            () => _running.Exists(task => task.IsFaulted) || _clients.TrueForAll(client => client.Operations.Count(o => o.Acknowledged && o.Sent >= from) >= Some),
            () => $"every client writes again; the last operations: {string.Join("; ", _clients.Select(client => client.Operations.LastOrDefault()))}");
    }

    public async Task<IReadOnlyList<Operation>> Stop()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).WaitAsync(Eventually.Limit);
        return Operations;
    }

    /// <summary>What the checker says, once the clients have stopped and all faults are over.</summary>
    /// <param name="untraceable">Whether the only disk that had a lost write may be gone.</param>
    public Task<CheckResult> Check(Func<Operation, bool> untraceable) =>
        new OperationChecker(_cluster.Targets, _collection, _feed, () => Now) { Untraceable = untraceable }.Judge(Operations);

    /// <summary>Stops the clients, and fails the test if any response was wrong.</summary>
    public async Task StopAndVerify()
    {
        await Stop();
        await _cluster.AllReady(); // what follows waits for no node that is far behind
        var result = await Check(_ => false);
        var counts = new OperationCounts();
        counts.Add(result.History);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join(", ", counts.Rows.Select(row => $"{row.Key} {row.Value}")));
        Assert.True(result.Violations.Count == 0, string.Join('\n', result.Violations));
        Assert.True(result.Changes is not null, "changes were trimmed before they were read, so nothing was compared with them");
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _http.ForEach(http => http.Dispose());
        _stop.Dispose();
    }

    private static List<Uri> Addresses(IEnumerable<ReplicaProcess> nodes) => [.. nodes.Select(node => new Uri(node.Url))];

    private HttpClient Http(HttpMessageHandler handler, TimeSpan patience)
    {
        var http = new HttpClient(handler) { Timeout = patience };
        _http.Add(http);
        return http;
    }

    private void AddClients(int clients, IEnumerable<ReplicaProcess> nodes, HttpClient http)
    {
        for (var i = 0; i < clients; i++)
        {
            var number = _clients.Count + 1;
            var client = new RecordingClient(string.Create(CultureInfo.InvariantCulture, $"c{number}"), _seed + number, Addresses(nodes), _collection, KeysAtOnce, http, () => Now);
            _clients.Add(client);
            _running.Add(Task.Run(() => client.Run(_stop.Token)));
        }
    }
}
