using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>A costly client at a new cluster, with ordinary clients beside it that write and read small documents.</summary>
internal sealed class CostRun
{
    public const long HeapBytes = 512L << 20;
    public const int Writers = 4;

    /// <summary>Between two requests of a client: they are to notice pauses, not to be a load.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan WalInterval = TimeSpan.FromMilliseconds(100);
    private static readonly OrdinaryRequest ReadById = new("GET", "/v1/ordinary/read");

    private readonly TestCluster _cluster;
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
        var loaded = client.IsForwarded ? _cluster.Nodes.First(node => node != leader) : leader;
        (await leader.Http.Put($"{ReadById.Path}?timeout=60000", "{}")).Succeeded();
        (await loaded.Http.Get($"{ReadById.Path}?consistency=linearizable&timeout=60000")).Succeeded();
        await client.Prepare(leader);
        await WarmUp(client);
        var before = await Term();
        using var end = new CancellationTokenSource(duration);
        var writers = Task.WhenAll(Enumerable.Range(0, Writers)
            .Select(i => Task.Run(() => Repeat(client.Others(i), node: 0, connectsAnew: i % 2 == 0, end.Token))));
        var reader = Task.Run(() => Repeat([ReadById], _cluster.Nodes.ToList().IndexOf(loaded), connectsAnew: false, end.Token));
        var wal = Task.Run(() => WatchWal(end.Token));
        await Task.WhenAll(writers, reader, wal, Task.Run(() => client.Load(loaded, end.Token)));

        var writes = (await writers).SelectMany(times => times).ToList();
        var ended = _cluster.Nodes.Count(node => !node.Runs);
        var elections = ended == 0 ? await Term() - before : 0;
        return new(client.Text, writes.DefaultIfEmpty().Max(), writes.Count, _failures, ended, elections, _cluster.Nodes.Max(MostMemory))
        {
            LongestRead = (await reader).DefaultIfEmpty().Max(),
            WalBytes = await wal,
        };
    }

    /// <summary>Returns the largest size that the WAL file of any node has until the end, in bytes.</summary>
    private async Task<long> WatchWal(CancellationToken end)
    {
        var largest = 0L;
        while (!end.IsCancellationRequested)
        {
            largest = Math.Max(largest, _cluster.Nodes.Max(WalBytesOf));
            await Task.Delay(WalInterval, CancellationToken.None);
        }

        return largest;
    }

    private static long WalBytesOf(ReplicaProcess node)
    {
        try
        {
            var directory = new DirectoryInfo(node.Settings["Node__DataDirectory"]!);
            return directory.EnumerateFiles("*-wal", SearchOption.AllDirectories).Select(file => file.Length).DefaultIfEmpty().Max();
        }
        catch (IOException)
        {
            return 0; // the node has just replaced its database
        }
    }

    /// <summary>Sends the ordinary writes once, so that they are not timed while the nodes compile their code.</summary>
    private async Task WarmUp(CostlyClient client)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var write in client.Others(0))
        {
            await TrySend(http, _cluster.Nodes[0].Url, write);
        }
    }

    /// <summary>Sends one request after the other, and repeats each at another node until it succeeds.</summary>
    /// <param name="node">The index of the first node to ask.</param>
    /// <param name="connectsAnew">For each request, as <c>curl</c> does.</param>
    /// <returns>The time of each request.</returns>
    private async Task<List<TimeSpan>> Repeat(OrdinaryRequest[] requests, int node, bool connectsAnew, CancellationToken end)
    {
        using var http = new HttpClient(new ConnectErrorHandler(new() { UseProxy = false, UseCookies = false })) { Timeout = TimeSpan.FromSeconds(5) };
        http.DefaultRequestHeaders.ConnectionClose = connectsAnew;
        var times = new List<TimeSpan>();
        for (var count = 0; !end.IsCancellationRequested; count++)
        {
            var watch = Stopwatch.StartNew();
            while (!await TrySend(http, _cluster.Nodes[node].Url, requests[count % requests.Length]) && !end.IsCancellationRequested)
            {
                Interlocked.Increment(ref _failures);
                node = (node + 1) % _cluster.Nodes.Count;
                await Task.Delay(Pace, CancellationToken.None);
            }

            times.Add(watch.Elapsed);
            await Task.Delay(Pace, CancellationToken.None);
        }

        return times;
    }

    private static async Task<bool> TrySend(HttpClient http, string url, OrdinaryRequest request)
    {
        try
        {
            return (await http.Ask(request.Method, url + request.Path, request.Json)).Status < HttpStatusCode.MultipleChoices;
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
    public required TimeSpan LongestRead { get; init; }

    /// <summary>The size of the largest WAL file.</summary>
    public required long WalBytes { get; init; }

    public bool IsGood => Ended == 0 && Elections == 0;

    public override string ToString()
    {
        var leader = Ended > 0 ? $"{Ended} nodes ended" : Elections > 0 ? "replaced" : "stayed";
        var memory = Memory > 0 ? $"{Memory} MiB" : "–";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {Load} | {Longest.TotalSeconds:0.00} s | {LongestRead.TotalSeconds:0.00} s | {Writes} | {Failures} | {leader} "
            + $"| {memory} | {WalBytes >> 20} MiB |");
    }
}
