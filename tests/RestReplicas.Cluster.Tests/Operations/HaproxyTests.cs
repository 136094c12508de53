using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>The real HAProxy, with the file from compose/, before real replicas.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class HaproxyTests(HaproxyTests.ForwardingCluster shared) : IClassFixture<HaproxyTests.ForwardingCluster>
{
    [Fact]
    public async Task HAProxy_sends_writes_to_the_leader_and_spreads_reads_before_and_after_a_failover()
    {
        var cluster = await shared.Reset();
        await using var proxy = await HaproxyProcess.Start(cluster);
        var leader = await cluster.Leader();
        await Eventually.Holds(async () => await Write(proxy, 0) is (HttpStatusCode.Created or HttpStatusCode.OK, var node) && node == leader.Name, () => "writes reach the leader");
        for (var i = 1; i <= 20; i++)
        {
            Assert.Equal(leader.Name, await WriteToReplica(proxy, i));
        }

        await ReadsSpreadOver(proxy, cluster.Nodes);

        await leader.Kill();
        var gap = Stopwatch.StartNew();
        (HttpStatusCode Status, string? Node) first = default;
        await Eventually.Holds(async () => (first = await Write(proxy, 100)).Status is HttpStatusCode.Created or HttpStatusCode.OK, () => "a write goes through");
        TestContext.Current.TestOutputHelper?.WriteLine($"From the leader's death to the next write through HAProxy: {gap.ElapsedMilliseconds} ms.");
        Assert.NotEqual(leader.Name, first.Node);
        await ReadsSpreadOver(proxy, [.. cluster.Nodes.Except([leader])]);

        var successor = await cluster.Leader();
        await Eventually.Holds(async () => (await Write(proxy, 101)).Node == successor.Name, () => "writes reach the new leader");
        leader.Start();
        await leader.WaitUntilLive();
        await ReadsSpreadOver(proxy, cluster.Nodes);
        for (var i = 200; i < 220; i++)
        {
            Assert.Equal(successor.Name, await WriteToReplica(proxy, i));
        }
    }

    /// <summary>
    /// It knows of no node and no position; it only keeps its cookies. Every one of its requests may meet another node. Versions
    /// are compared, not what was written: a write whose connection HAProxy ended (502) may be done after later ones.
    /// </summary>
    [Fact]
    public async Task A_session_cookie_gives_read_your_writes_and_monotonic_reads_through_HAProxy_during_a_failover()
    {
        var cluster = await shared.Reset();
        await using var proxy = await HaproxyProcess.Start(cluster);
        using var browser = new HttpClient { BaseAddress = new Uri(proxy.Url) };
        var leader = await cluster.Leader();
        var (number, seen, reads) = (0, (Index: 0L, Number: 0), 0);
        var nodes = new SortedSet<string>();

        await WriteAndReadUntil(20);
        await leader.Kill();
        await WriteAndReadUntil(50);
        leader.Start();
        await leader.WaitUntilLive();
        await WriteAndReadUntil(80);

        Task WriteAndReadUntil(int enough) => Eventually.Holds(
            async () =>
            {
                number++;
                try
                {
                    var put = await browser.Put("/v1/session/x", $$"""{"n":{{number}}}""");
                    seen = put.IsSuccess ? (IndexOf(put.Response), number) : seen;
                    if (await browser.Get("/v1/session/x") is { IsSuccess: true } get)
                    {
                        var answer = (Index: IndexOf(get.Response), Number: get.Json.GetProperty("n").GetInt32());
                        Assert.True(answer.Index > seen.Index || answer == seen, $"{get.Header("Replica-Node")} says {answer} to who has seen {seen}");
                        seen = answer;
                        reads++;
                        nodes.Add(get.Header("Replica-Node"));
                    }
                }
                catch (HttpRequestException)
                {
                    // HAProxy ends what goes to a node that is down.
                }

                return reads >= enough && nodes.Count == cluster.Nodes.Count;
            },
            () => $"{enough} reads are answered, and by every node, not {reads} by {string.Join(' ', nodes)}");

        // "7.48213": the term and the index of the entry that wrote it.
        static long IndexOf(HttpResponseMessage answer) =>
            long.Parse(answer.Headers.ETag!.Tag.Trim('"').Split('.')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>
    /// Where HAProxy itself answers, its check of a busy node took too long: it found nobody (503), or ended what was under way
    /// (502), so that the write may have been done. The client asks again, as one has to.
    /// </summary>
    /// <returns>Who wrote it.</returns>
    private static async Task<string> WriteToReplica(HaproxyProcess proxy, int number)
    {
        (HttpStatusCode Status, string? Node) answer = default;
        var asked = 0;
        await Eventually.Holds(
            async () =>
            {
                asked++;
                answer = await Write(proxy, number);
                return answer.Node is not null;
            },
            () => "HAProxy finds a node for a write");
        Assert.True(answer.Status == HttpStatusCode.Created || (answer.Status == HttpStatusCode.OK && asked > 1), $"{answer} after {asked}");
        return answer.Node!;
    }

    /// <summary>A connection of its own for each, as different clients have.</summary>
    private static async Task<(HttpStatusCode Status, string? Node)> Write(HaproxyProcess proxy, int number)
    {
        using var http = new HttpClient(new ConnectErrorHandler(new() { AllowAutoRedirect = false })) { BaseAddress = new Uri(proxy.Url) };
        var (_, _, answer) = await http.Put($"/v1/proxied/{number}", "{}");
        return (answer.StatusCode, answer.Headers.TryGetValues("Replica-Node", out var node) ? node.Single() : null);
    }

    private static async Task ReadsSpreadOver(HaproxyProcess proxy, IReadOnlyList<ReplicaProcess> nodes)
    {
        var expected = string.Join(' ', nodes.Select(n => n.Name));
        var actual = "";
        await Eventually.Holds(
            async () =>
            {
                using var http = new HttpClient { BaseAddress = new Uri(proxy.Url) };
                var answered = new SortedSet<string>();
                for (var i = 0; i < nodes.Count * 2; i++)
                {
                    using var answer = await http.GetAsync("/v1/proxied/1", Cancelled);
                    answered.Add(answer.IsSuccessStatusCode ? answer.Headers.GetValues("Replica-Node").Single() : $"{(int)answer.StatusCode}");
                }

                return (actual = string.Join(' ', answered)) == expected;
            },
            () => $"reads are answered by {expected}, not {actual}");
    }

    public sealed class ForwardingCluster() : SharedCluster(new()
    {
        HasStableLeader = true,
        Settings = { ["Writes__OnFollower"] = "Forward", ["Sessions__Cookie"] = "true" },
    });
}
