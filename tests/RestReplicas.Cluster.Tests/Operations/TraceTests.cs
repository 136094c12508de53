namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>What a collector gets from real replicas.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class TraceTests : ClusterTest
{
    /// <summary>The span of a client that has sent a request.</summary>
    private const string Client = "00f067aa0ba902b7";
    private const string Traced = $"00-4bf92f3577b34da6a3ce929d0e0e4736-{Client}-01";
    private const string Untraced = "00-4bf92f3577b34da6a3ce929d0e0e4736-1111111111111111-00";

    [Fact, Tier(Tier.Extended)]
    public async Task Traces_of_forwarded_writes_have_a_span_for_each_processing_step_and_show_a_leader_failover()
    {
        await using var collector = new TraceCollector();
        var cluster = await StartCluster(new()
        {
            HasStableLeader = true,
            Settings =
            {
                ["Traces__To"] = collector.Url,
                ["Traces__PerSecond"] = "0",
                ["Writes__OnFollower"] = "Forward",
                ["Replication__Heartbeat"] = "00:00:02", // a follower forwards to a frozen leader only until heartbeats are overdue
                ["Replication__BatchLimit"] = "00:00:50", // none is sent twice
                ["Documents__MaxBatchBytes"] = "1024", // a change by filter writes each document by itself
            },
        });
        var leader = await cluster.Leader();
        var (first, second) = (cluster.Nodes.First(node => node != leader), cluster.Nodes.Last(node => node != leader));

        // A leader follows 16 at once, and each until it has ended.
        var together = await Task.WhenAll(Enumerable.Range(0, 16).Select(i => Write(first, $"/b{i}")));
        await Task.WhenAll(together.Select(one => Trace(collector, one)));
        await Write(first, "/edda");
        await Write(first, "?a[exists]=false&all=true", "PATCH");
        var whole = await Trace(collector, await Write(first, "/edda?acks=all"));
        var asked = One(whole, "PUT /v1/{collection}/{id}", first);
        Assert.Equal(Client, asked.Parent);
        var forwarded = One(whole, "forwarded to the leader", first, asked);
        var led = One(whole, "PUT /v1/{collection}/{id}", leader, forwarded);
        Span Here(string name) => One(whole, name, leader, led);
        Span There(ReplicaProcess follower) => One(whole, $"5 durable on {follower.Name}", follower, Here($"5 sent to {follower.Name}"));
        Span[] steps =
        [
            Here("1 valid"), Here("2 queued"), Here("3 position"), Here($"4 durable on {leader.Name}"),
            There(first), There(second), Here("6 committed"), Here("7 applied"), Here("8 answered"),
        ];
        Assert.Equal(steps.Length + 5, whole.Count); // and nothing else: no heartbeat, no other write
        Assert.All(whole, span => Assert.False(span.Failed));
        Assert.All(steps, span => Assert.InRange(span.Start, asked.Start, span.End));
        Assert.All(steps[..^1], span => Assert.InRange(span.End, span.Start, asked.End)); // the leader ends its part once it has answered
        Assert.All(steps.Zip(steps.Skip(1)).Where(pair => pair.First.Name[0] is '1' or '2' or '3'), pair => Assert.Equal(pair.First.End, pair.Second.Start));

        leader.Process.Freeze();
        var trace = await Write(first, "/edda");
        var next = await cluster.Leader(leader);
        var late = await Trace(collector, trace);
        asked = One(late, "PUT /v1/{collection}/{id}", first);
        Assert.True(late.First(span => span.Name == "forwarded to the leader").Failed);
        led = next == first ? asked : One(late, "PUT /v1/{collection}/{id}", next, late.Last(span => span.Name == "forwarded to the leader"));
        One(late, "1 valid", next, led);
        One(late, $"4 durable on {next.Name}", next, led);
        One(late, "8 answered", next, led);
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Trace_export_respects_the_rate_limits_and_an_unreachable_collector_blocks_no_request()
    {
        const int OfClients = 100;
        const int OfOthers = 2;
        var collector = new TraceCollector();
        var cluster = PrepareCluster(new() { Replicas = 2, RedisServers = 0 });
        var (on, off) = (cluster.Nodes[0], cluster.Nodes[1]);
        on.Settings["Traces__To"] = collector.Url;
        on.Settings["Traces__PerSecond"] = $"{OfOthers}";
        off.Settings["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Url; // the exporter's own
        await cluster.Start();

        var watch = Stopwatch.StartNew();
        for (var i = 0; i < OfClients * 6; i++)
        {
            await Ask(on, Traced);
        }

        for (var i = 0; i < OfOthers * 6; i++)
        {
            await Ask(on, Untraced);
            await Ask(on, null);
            await Ask(off, Traced);
        }

        var limit = 2 + watch.Elapsed.TotalSeconds; // after a pause, those of two seconds may come at once
        await Task.WhenAll(on.Process.Stop(), off.Process.Stop()); // all is sent
        Assert.All(collector.Spans, span => Assert.Equal((on.Name, true), (span.Node, span.Parent is Client or "")));
        Assert.InRange(collector.Spans.Count(span => span.Parent == Client), OfClients, OfClients * limit);
        Assert.InRange(collector.Spans.Count(span => span.Parent != Client), OfOthers, OfOthers * limit);

        await collector.DisposeAsync();
        on.Start();
        off.Settings["Traces__To"] = on.Url; // which is no collector
        off.Start();
        await cluster.AllReady();
        await Eventually.Holds(
            async () =>
            {
                await Task.WhenAll(Ask(on, Traced), Ask(off, Traced));
                return on.Process.Output.Any(line => line.Contains("Traces do not reach", StringComparison.Ordinal))
                    && off.Process.Output.Any(line => line.Contains("it answers 4", StringComparison.Ordinal));
            },
            () => "the logs say that the collector is gone, or none");
        await Ask(on, Traced);
        await on.Process.Stop(); // tries again to send what it has
        Assert.Single(on.Process.Output, line => line.Contains(collector.Url, StringComparison.Ordinal));

        on.Settings["OTEL_EXPORTER_OTLP_HEADERS"] = "secret";
        on.Start();
        Assert.Equal(1, await on.Process.WaitForExit());
        Assert.StartsWith("OTEL_EXPORTER_OTLP_HEADERS must be", Assert.Single(on.Process.Output), StringComparison.Ordinal);
    }

    /// <summary>A read, whose client traces it, or says that it does not, or says nothing.</summary>
    private static async Task Ask(ReplicaProcess node, string? parent) =>
        Assert.Equal(HttpStatusCode.NotFound, (await node.Http.Ask("GET", "/v1/books/edda", null, ("traceparent", parent))).Status);

    /// <summary>Returns the trace that the client has begun.</summary>
    private static async Task<string> Write(ReplicaProcess node, string target, string method = "PUT")
    {
        var trace = RandomNumberGenerator.GetHexString(32, lowercase: true);
        var (status, _, _) = await node.Http.Ask(method, $"/v1/books{target}", "{}", ("traceparent", $"00-{trace}-{Client}-01"));
        Assert.True(status is HttpStatusCode.Created or HttpStatusCode.OK, $"{node.Name}: {(int)status}");
        return trace;
    }

    /// <summary>All spans of the trace, in the order of their starts, once the client's own request is among them and the leader's last step.</summary>
    private static async Task<IReadOnlyList<Span>> Trace(TraceCollector collector, string trace)
    {
        IReadOnlyList<Span> spans = [];
        await Eventually.Holds(
            () =>
            {
                spans = [.. collector.Spans.Where(span => span.Trace == trace).OrderBy(span => span.Start)];
                return spans.Any(span => span.Parent == Client) && spans.Any(span => span.Name == "8 answered")
                    && spans.All(span => span.Parent == Client || spans.Any(parent => parent.Id == span.Parent))
                    && spans.Count(span => span.Name.StartsWith("5 sent", StringComparison.Ordinal)) == spans.Count(span => span.Name.StartsWith("5 durable", StringComparison.Ordinal));
            },
            () => $"a whole trace:\n{string.Join('\n', spans)}");
        return spans;
    }

    private static Span One(IReadOnlyList<Span> spans, string name, ReplicaProcess node, Span? parent = null)
    {
        var found = spans.Where(span => span.Name == name && span.Node == node.Name && (parent is null || span.Parent == parent.Id)).ToList();
        return found is [var only] ? only : throw new InvalidOperationException($"{found.Count} spans '{name}' on {node.Name} below {parent?.Name}:\n{string.Join('\n', spans)}");
    }
}
