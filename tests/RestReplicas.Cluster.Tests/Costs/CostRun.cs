using RestReplicas.Peers;

namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>A costly client at a new cluster, with ordinary clients beside it that write small documents.</summary>
internal sealed class CostRun
{
    public const long HeapBytes = 512L << 20;
    public const int Writers = 4;

    /// <summary>Between two writes of a client: they are to notice pauses, not to be a load.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private readonly TestCluster _cluster;
    private readonly ConcurrentBag<TimeSpan> _took = [];
    private int _failures;

    private CostRun(TestCluster cluster) => _cluster = cluster;

    public static async Task<CostResult> Of(CostlyClient client, string program, TimeSpan duration)
    {
        var cluster = new TestCluster(new()
        {
            HasDefaultTimeouts = true,
            Settings = new()
            {
                ["DOTNET_GCHeapHardLimit"] = HeapBytes.ToString("x", CultureInfo.InvariantCulture),
                ["Access__Proxies__0"] = "127.0.0.1", // so that a load can be one client, by X-Forwarded-For
                ["Writes__OnFollower"] = client.IsForwarded ? "Forward" : "Redirect",
            },
            CommandPrefix = client.Files is { } files
                ? [Needs.Program("prlimit"), string.Create(CultureInfo.InvariantCulture, $"--nofile={files}:{files}")]
                : [],
        });
        cluster.Nodes.ToList().ForEach(node => node.Program = program);
        try
        {
            await cluster.Start();
            return await new CostRun(cluster).Measure(client, duration);
        }
        finally
        {
            await cluster.End(showLogs: false);
        }
    }

    private async Task<CostResult> Measure(CostlyClient client, TimeSpan duration)
    {
        var leader = await _cluster.Leader();
        await client.Prepare(leader);
        await WarmUp(client);
        var before = await Term();
        using var end = new CancellationTokenSource(duration);
        var writers = Enumerable.Range(0, Writers).Select(i => Task.Run(() => Write(client.Others(i), i % 2 == 0, end.Token))).ToList();
        await Task.WhenAll(writers.Append(Task.Run(() => client.Load(client.IsForwarded ? _cluster.Nodes.First(node => node != leader) : leader, end.Token))));
        var ended = _cluster.Nodes.Count(node => !node.Runs);
        return new(client.Text, _took.DefaultIfEmpty().Max(), _took.Count, _failures, ended, ended == 0 ? await Term() - before : 0, _cluster.Nodes.Max(MostMemory));
    }

    /// <summary>Sends the ordinary writes once, so that they are not timed while the nodes compile their code.</summary>
    private async Task WarmUp(CostlyClient client)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var write in client.Others(0))
        {
            await TryWrite(http, _cluster.Nodes[0].Url, write);
        }
    }

    /// <summary>One write after the other, each repeated at another node until it succeeds.</summary>
    /// <param name="connectsAnew">For each write, as <c>curl</c> does.</param>
    private async Task Write(OrdinaryWrite[] writes, bool connectsAnew, CancellationToken end)
    {
        using var http = new HttpClient(new ConnectErrorHandler(new() { UseProxy = false, UseCookies = false })) { Timeout = TimeSpan.FromSeconds(5) };
        http.DefaultRequestHeaders.ConnectionClose = connectsAnew;
        var node = 0;
        for (var count = 0; !end.IsCancellationRequested; count++)
        {
            var watch = Stopwatch.StartNew();
            while (!await TryWrite(http, _cluster.Nodes[node].Url, writes[count % writes.Length]) && !end.IsCancellationRequested)
            {
                Interlocked.Increment(ref _failures);
                node = (node + 1) % _cluster.Nodes.Count;
                await Task.Delay(Pace, CancellationToken.None);
            }

            _took.Add(watch.Elapsed);
            await Task.Delay(Pace, CancellationToken.None);
        }
    }

    private static async Task<bool> TryWrite(HttpClient http, string url, OrdinaryWrite write)
    {
        try
        {
            return (await http.Ask(write.Method, url + write.Path, write.Json)).Status < HttpStatusCode.MultipleChoices;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<long> Term() => (await (await _cluster.Leader()).Http.Get("/cluster")).Json.GetProperty("term").GetInt64();

    /// <summary>In MiB, since its start.</summary>
    private static long MostMemory(ReplicaProcess node)
    {
        var line = node.Runs ? File.ReadLines($"/proc/{node.Process.Id}/status").First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal)) : "VmHWM: 0 kB";
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture) / 1024;
    }
}

/// <param name="Ended">Nodes whose process ended.</param>
/// <param name="Elections">Terms that began during the load.</param>
/// <param name="Memory">In MiB.</param>
internal sealed record CostResult(string Load, TimeSpan Longest, int Writes, int Failures, int Ended, long Elections, long Memory)
{
    public bool IsGood => Ended == 0 && Elections == 0;

    public override string ToString()
    {
        var leader = Ended > 0 ? $"{Ended} nodes ended" : Elections > 0 ? "replaced" : "stayed";
        return string.Create(CultureInfo.InvariantCulture, $"| {Load} | {Longest.TotalSeconds:0.00} s | {Writes} | {Failures} | {leader} | {(Memory > 0 ? $"{Memory} MiB" : "–")} |");
    }
}
