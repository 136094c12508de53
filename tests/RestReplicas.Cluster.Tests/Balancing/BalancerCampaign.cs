using RestReplicas.Cluster.Tests.Campaigns;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>
/// One fault after the other, at the leader and at a follower in turn, under clients that take no error for an answer. Then each
/// array is exactly as long as appends were answered.
/// </summary>
internal sealed class BalancerCampaign(TestCluster cluster, IReadOnlyList<string> addresses, Action<string> tell)
{
    private const int Clients = 8;

    /// <summary>The number of arrays. Two clients share each array.</summary>
    private const int Arrays = Clients / 2;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly List<PlainClient> _clients = [];
    private readonly List<(string Fault, InjectedFault Inject)> _struck = [];
    private int _round;

    /// <summary>Returns the kinds of faults that the testbed supports.</summary>
    public static IReadOnlyList<FaultKind> Kinds(Testbed? testbed) =>
        [FaultKind.Kill, FaultKind.Freeze, FaultKind.Isolate, FaultKind.Terminate, .. testbed?.Spaces is null ? Array.Empty<FaultKind>() : [FaultKind.PullCable]];

    public static ClusterShape Shape(Testbed? testbed) => new()
    {
        Testbed = testbed,
        HasDefaultTimeouts = true,
        HasProxies = testbed?.Spaces is null,
        Settings = { ["Writes__OnFollower"] = "Forward", ["Reads__Current"] = "true", ["Access__Proxies__0"] = "127.0.0.1" },
    };

    public List<string> Errors { get; } = [];

    public int Answered => _clients.Sum(c => c.Exchanges.Count(e => e.Error is null));

    /// <summary>The number of documents whose creation was acknowledged.</summary>
    public int Created => _clients.Sum(c => c.Created);

    public async Task Run(int faults, IReadOnlyList<FaultKind> kinds, CancellationToken stop = default)
    {
        await NextArrays();
        using var end = new CancellationTokenSource();
        _clients.AddRange(Enumerable.Range(0, Clients).Select(i => new PlainClient($"c{i}", [.. addresses.Skip(i % addresses.Count), .. addresses.Take(i % addresses.Count)], () => _watch.Elapsed, tell)));
        var running = _clients.Select((c, i) => Task.Run(() => c.Run(() => ArrayOf(_round, i % Arrays), end.Token))).ToList();
        try
        {
            for (var i = 0; i < faults && !stop.IsCancellationRequested; i++)
            {
                await Inject(kinds[i / 2 % kinds.Count], atLeader: i % 2 == 0);
                await NextArrays();
            }
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(running);
        }

        Errors.AddRange(_clients.SelectMany(c => c.Exchanges).Where(e => e.Error is not null).Select(e => e.ToString()));
        await Compare();
    }

    public IEnumerable<string> Lines()
    {
        var all = _clients.SelectMany(c => c.Exchanges).ToList();
        yield return string.Create(
            CultureInfo.InvariantCulture,
            $"{_struck.Count} faults, {all.Count} requests, {_clients.Sum(c => c.Appended.Count)} appends, {Errors.Count} errors");
        foreach (var fault in _struck.GroupBy(s => s.Fault).OrderBy(f => f.Key, StringComparer.Ordinal))
        {
            var during = fault.SelectMany(f => all.Where(e => e.Sent < f.Inject.Ended + Aftermath && e.Sent + e.Took > f.Inject.Began)).ToList();
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"  {fault.Key,-22} {fault.Count(),3} times, longest answer: write {Longest(during, read: false):F2} s, read {Longest(during, read: true):F2} s");
        }

        foreach (var error in Errors.Take(20))
        {
            yield return "  " + error;
        }
    }

    private static double Longest(List<Exchange> exchanges, bool read) =>
        exchanges.Where(e => e.What.StartsWith("GET", StringComparison.Ordinal) == read).Select(e => e.Took.TotalSeconds).DefaultIfEmpty().Max();

    private static string ArrayOf(int round, int number) => string.Create(CultureInfo.InvariantCulture, $"/v1/arrays/{round}-{number}");

    private async Task Inject(FaultKind kind, bool atLeader)
    {
        var leader = await cluster.Leader();
        var node = atLeader ? leader : cluster.Nodes.First(n => n != leader);
        _clients.ForEach(c => c.Avoided = node.Url);
        await Eventually.Holds(() => !_clients.Exists(c => c.Asks(node.Url)), () => $"no client asks {node.Name}");
        var faults = new Campaigns.Faults(cluster, () => _watch.Elapsed);
        await faults.Inject([new(kind, TimeSpan.Zero, Length, node.Name, null, 0)]);
        _struck.AddRange(faults.Injected.Select(s => ($"{kind} {(atLeader ? "leader" : "follower")}", s)));
        await Task.WhenAll(cluster.Nodes.Select(n => n.WaitUntilLive()));
        await cluster.AllReady();
        _clients.ForEach(c => c.Avoided = null);
        tell(string.Create(CultureInfo.InvariantCulture, $"{_struck.Count,3} {kind} {(atLeader ? "leader" : "follower")} {node.Name}"));
    }

    /// <summary>Creates new arrays for each fault, because appending to a long array is slow.</summary>
    private async Task NextArrays()
    {
        for (var i = 0; i < Arrays; i++)
        {
            using var made = await cluster.Put(ArrayOf(_round + 1, i) + "?acks=all", """{"items":[]}""");
        }

        await cluster.WaitForDocumentOnAllNodes(ArrayOf(_round + 1, Arrays - 1));
        _round++;
    }

    private async Task Compare()
    {
        var node = await cluster.Leader();
        foreach (var array in _clients.SelectMany(c => c.Appended).GroupBy(a => a.Array, a => a.Value))
        {
            using var document = JsonDocument.Parse(await node.Http.GetStringAsync(array.Key + "?consistency=linearizable&timeout=60000", CancellationToken.None));
            var items = document.RootElement.GetProperty("items").EnumerateArray().Select(i => i.GetString()!).Order(StringComparer.Ordinal).ToList();
            if (!items.SequenceEqual(array.Order(StringComparer.Ordinal)))
            {
                Errors.Add($"{array.Key}: {array.Count()} appends were answered, and {items.Count} are there, {items.Distinct().Count()} of them different.");
            }
        }

        var made = await Count(node, PlainClient.Made);
        if (made != Created)
        {
            Errors.Add($"{Created} documents were made, as it was answered, and {made} are there.");
        }
    }

    private static async Task<int> Count(ReplicaProcess node, string collection)
    {
        var (count, next) = (0, "");
        do
        {
            using var page = JsonDocument.Parse(await node.Http.GetStringAsync($"{collection}?limit=1000{next}", CancellationToken.None));
            count += page.RootElement.GetProperty("items").GetArrayLength();
            next = page.RootElement.GetProperty("next").GetString() is { } cursor ? "&cursor=" + Uri.EscapeDataString(cursor) : null;
        }
        while (next is not null);
        return count;
    }
}
