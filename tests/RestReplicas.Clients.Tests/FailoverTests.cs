using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet;

namespace RestReplicas.Clients.Tests;

/// <summary>
/// Leaders that are killed, frozen and stopped, and all nodes killed, under programs that use the clients for .NET and JavaScript and know nothing
/// of it, and beside clients that record every response.
/// </summary>
[Collection(TimeLimits.Name)]
public sealed class FailoverTests : ClusterTest
{
    private const int Callers = 16;

    /// <summary>As many share a counter.</summary>
    private const int Sharing = 4;

    /// <summary><c>FAILOVERS=50</c> before the command is more of the same.</summary>
    private static readonly int Failovers = int.Parse(Environment.GetEnvironmentVariable("FAILOVERS") ?? "4", CultureInfo.InvariantCulture);

    [Fact, Tier(Tier.Extended)]
    public async Task Failovers_lose_no_acknowledged_write_or_update_and_no_change_feed_event()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = cluster.Nodes[0].Url, Timeout = Eventually.Limit }); // it learns of the others
        var counters = store.Collection<Counter>("counters");
        var shared = Enumerable.Range(0, Callers / Sharing).Select(i => $"shared{i}").ToList();
        foreach (var name in shared)
        {
            await counters.PutAsync(name, new(name, 0), cancellationToken: Cancelled);
        }

        await using var load = await Workload.Start(cluster, clients: 8);
        var callers = Enumerable.Range(0, Callers).Select(i => new StoreCaller(store, $"c{i}", shared[i / Sharing])).ToList();
        using var enough = new CancellationTokenSource();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var following = Follow(store, end.Token);
        var calling = Task.WhenAll(callers.Select(caller => Task.Run(() => caller.Run(enough.Token))));
        await using var browser = await Browser.Start();
        await using var site = new EmptySite();
        Task<string>[] scripts =
        [
            JavaScript.InNode("programs.mjs", "raise", cluster.Nodes[0].Url, "node", shared[0]),
            JavaScript.InPage(
                await browser.NewPage(),
                site.UrlFor("127.0.0.1"),
                cluster.Nodes[0].Url,
                "programs.mjs",
                "raise",
                cluster.Nodes[0].Url,
                "page",
                shared[1]),
        ];
        for (var round = 0; round < Failovers; round++)
        {
            await Progress(callers, calling, load);
            await Progress(counters, scripts);
            callers.ForEach(caller => caller.Longest = default);
            var fault = await FailOver(cluster, round, async nodes =>
            {
                await JavaScript.InNode("programs.mjs", "survive", nodes, "shared0");
                await JavaScript.InPage(
                    await browser.NewPage(),
                    site.UrlFor("127.0.0.1"),
                    cluster.Nodes.Single(node => node.Runs).Url,
                    "programs.mjs",
                    "survive",
                    nodes,
                    "shared0");
            });
            await Progress(callers, calling, load);
            await Progress(counters, scripts);
            TestContext.Current.TestOutputHelper?.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"{round + 1} {fault}: the longest call took {callers.Max(caller => caller.Longest).TotalSeconds:F2} s"));
        }

        await enough.CancelAsync();
        await calling;
        await counters.PutAsync("enough", new("enough", 0), cancellationToken: Cancelled);
        var raisedByScripts = (await Task.WhenAll(scripts)).Sum(raised => int.Parse(raised, CultureInfo.InvariantCulture));
        await load.StopAndVerify();
        foreach (var (caller, i) in callers.Select((caller, i) => (caller, i)))
        {
            Assert.Equal(caller.Own, (await counters.GetAsync($"c{i}", ReadConsistency.Linearizable, Cancelled))!.Value.Count);
        }

        foreach (var (name, i) in shared.Select((name, i) => (name, i)).Skip(2)) // the scripts raise the first ones, too
        {
            var raised = callers.Skip(i * Sharing).Take(Sharing).Sum(caller => caller.Shared);
            Assert.Equal(raised, (await counters.GetAsync(name, ReadConsistency.Linearizable, Cancelled))!.Value.Count);
        }

        // Each counter has been seen at each count, in order and once: it was raised as often as that.
        await counters.PutAsync("end", new("end", 0), cancellationToken: Cancelled);
        var seen = await following.WaitAsync(Eventually.Limit, Cancelled);
        Assert.Equal(callers.Sum(caller => caller.Own + caller.Shared) + raisedByScripts, seen);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{seen} counts raised by {Callers} callers and {scripts.Length} scripts over {Failovers} failovers, none lost or made twice"));
    }

    /// <summary>Returns how often a counter was raised, until the one that is the end.</summary>
    private static async Task<int> Follow(ReplicaStore store, CancellationToken stop)
    {
        var (counts, raised) = (new Dictionary<string, int>(), 0);
        await foreach (var change in store.Collection<Counter>("counters").ChangesAsync("0", stop))
        {
            if (change.Id == "end")
            {
                break;
            }

            var isNew = change.Kind == ChangeKind.Created;
            Assert.Equal(isNew ? 0 : counts[change.Id] + 1, change.Value!.Count);
            counts[change.Id] = change.Value.Count;
            raised += isNew ? 0 : 1;
        }

        return raised;
    }

    private static async Task Progress(List<StoreCaller> callers, Task calling, Workload load)
    {
        var before = callers.Select(caller => caller.Own).ToList();
        await Eventually.Holds(() => calling.IsFaulted || callers.Zip(before).All(c => c.First.Own > c.Second + 2), () => "every caller gets on");
        if (calling.IsFaulted)
        {
            await calling;
        }

        await load.WaitForProgress();
    }

    /// <summary>Each script raises a counter of its own.</summary>
    private static async Task Progress(ReplicaCollection<Counter> counters, Task<string>[] scripts)
    {
        foreach (var name in (string[])["node", "page"])
        {
            int? before = null;
            await Eventually.Holds(
                async () =>
                {
                    _ = scripts.FirstOrDefault(script => script.IsCompleted) is { } ended ? await ended : ""; // why it did
                    var count = (await counters.GetAsync(name, cancellationToken: Cancelled))?.Value.Count;
                    return count > (before ??= count) + 2;
                },
                () => $"{name} gets on");
        }
    }

    /// <param name="whileOneIsLeft">Runs with the addresses of all nodes while two of them are dead.</param>
    private static async Task<string> FailOver(TestCluster cluster, int round, Func<string, Task> whileOneIsLeft)
    {
        var leader = await cluster.Leader();
        var fault = (round % 4) switch { 0 => "killed", 1 => "frozen", 2 => "stopped", _ => "killed with all others" };
        if (fault == "frozen")
        {
            leader.Process.Freeze();
            await cluster.Leader(except: leader);
            await Eventually.HoldFaultFor(TimeSpan.FromSeconds(1));
            leader.Process.Thaw();
        }
        else
        {
            var ended = fault == "killed with all others" ? cluster.Nodes : [leader];
            if (ended.Count > 1)
            {
                await Task.WhenAll(cluster.Nodes.Except([(await cluster.Followers())[0]]).Select(node => node.Kill()));
                await whileOneIsLeft(string.Join(',', cluster.Nodes.Select(node => node.Url)));
            }

            await Task.WhenAll(ended.Select(node =>
            {
                node.Process.Signal(fault == "stopped" ? Posix.SigTerm : Posix.SigKill);
                return node.Process.WaitForExit();
            }));
            _ = ended.Count > 1 ? leader : await cluster.Leader(except: leader);
            ended.ToList().ForEach(node => node.Start());
            await Task.WhenAll(ended.Select(node => node.WaitUntilLive()));
        }

        await cluster.Leader();
        await cluster.AllReady();
        return $"{leader.Name} {fault}";
    }
}
