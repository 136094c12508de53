namespace RestReplicas.Benchmarks.Neighbours;

/// <param name="Connections">In all, and then to each of three clusters: what a cluster writes at once costs one sync, so few are dear.</param>
internal sealed record ClustersPlan(int Rounds, TimeSpan Time, int Connections, string Out);

/// <param name="Clusters">How many are written to.</param>
/// <param name="Connections">In all.</param>
internal sealed record ClustersSide(string Name, int Clusters, int Connections);

/// <param name="Rate">Writes a second, of all clusters.</param>
/// <param name="P99">Milliseconds, of the slowest cluster.</param>
/// <param name="Busy">The part of each machine's processors that was in use.</param>
internal sealed record ClustersResult(double Rate, double P99, IReadOnlyList<double> Busy);

/// <summary>The same writes into one cluster and into three, in turn; each machine leads one of the three.</summary>
internal sealed class ClustersBenchmark(ClustersPlan plan)
{
    private const int FirstWrites = 3;

    /// <summary>Of all processors; the others are for the load and Redis.</summary>
    private const double ForMachines = 0.75;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);

    private readonly ClustersSide[] _sides =
    [
        new("one cluster", 1, plan.Connections), new("three clusters", 3, plan.Connections),
        new("one cluster", 1, plan.Connections * 3), new("three clusters", 3, plan.Connections * 3),
    ];

    private readonly double _processors = Environment.ProcessorCount * ForMachines / Testbed.Members;

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        using var machines = new MachineGroups(Testbed.Members);
        var clusters = new List<Ours>();
        try
        {
            for (var i = 0; i < _sides.Max(side => side.Clusters); i++)
            {
                var name = string.Create(CultureInfo.InvariantCulture, $"restreplicas-{i + 1}");
                Console.WriteLine($"Starting {name} and writing {Samples.Keys:N0} documents {FirstWrites} times");
                clusters.Add(new(
                    new GroupedLoopback(machines.Entering),
                    Directory.CreateDirectory(Path.Combine(plan.Out, "clusters-logs", name)).FullName,
                    new Dictionary<string, string?> { ["Cluster__Name"] = name, ["Node__Rehearse"] = "false" }));
                await clusters[i].Begin(cancelled);
                await clusters[i].MakeLeader(i, cancelled);
                await clusters[i].WriteAll(FirstWrites, cancelled);
            }

            machines.Limit(_processors);
            await Write(machine, await Rounds.Run(plan.Rounds, _sides.Length, async (side, round) =>
            {
                var result = await Measure(clusters, _sides[side], cancelled);
                Console.WriteLine($"{round}, {_sides[side].Connections} connections to {_sides[side].Name}: {Text(result.Rate)} writes/s, machines busy {Busy(result)}");
                return result;
            }), cancelled);
        }
        finally
        {
            foreach (var cluster in clusters)
            {
                await cluster.DisposeAsync();
            }
        }
    }

    private async Task<ClustersResult> Measure(List<Ours> clusters, ClustersSide side, CancellationToken cancelled)
    {
        for (var i = 0; i < side.Clusters; i++)
        {
            await clusters[i].MakeLeader(i, cancelled); // a busy machine may have deposed it
        }

        Task<Driven[]> Drive(TimeSpan time) => Task.WhenAll(clusters.Take(side.Clusters).Select((cluster, i) =>
            cluster.Load(writes: 1).Drive(cluster.Urls[i], side.Connections / side.Clusters, time, cancelled)));
        double[] Cpu() => [.. Enumerable.Range(0, Testbed.Members).Select(m => ProcessTimes.Cpu(clusters.Select(cluster => cluster.Process(m).Id)))];
        await Drive(WarmUp);
        var before = Cpu();
        var driven = await Drive(plan.Time);
        var busy = Cpu().Zip(before, (now, then) => (now - then) / driven.Max(d => d.Seconds) / _processors);
        return driven.Sum(d => d.Errors) is > 0 and var errors
            ? throw new Refusal($"{errors} writes failed; the logs are in {plan.Out}.")
            : new(driven.Sum(d => d.Throughput), driven.Max(d => d.P99), [.. busy]);
    }

    private async Task Write(string machine, List<ClustersResult[]> rounds, CancellationToken cancelled)
    {
        var table = new MarkdownTable(1, "written to", "connections", "writes/s", "range", "p99, ms", "busy processors of n1, n2, n3");
        foreach (var (i, side) in _sides.Index())
        {
            var results = rounds.Select(round => round[i]).OrderBy(result => result.Rate).ToList();
            var median = results[results.Count / 2];
            table.Add(
                side.Name, Text(side.Connections), Text(median.Rate), $"{Text(results[0].Rate)}–{Text(results[^1].Rate)}",
                median.P99.ToString("F0", CultureInfo.InvariantCulture), Busy(median));
        }

        var text = string.Create(CultureInfo.InvariantCulture, $"""
            {table}

            {machine}

            The median of {plan.Rounds} rounds of {plan.Time.TotalSeconds:0} s, in turn, with documents of {Samples.Bytes} bytes. Three control groups stand for
            machines: each has {_processors:0.##} processors and one node of every cluster. Each machine leads one of the three clusters, the
            first one that which is written to alone. wrk and Redis are outside the groups; the disk is the same for all.
            """);
        await File.WriteAllTextAsync(Path.Combine(plan.Out, "clusters.md"), $"{text}\n", cancelled);
        Console.WriteLine($"\n{text}");
    }

    private static string Busy(ClustersResult result) => string.Join(", ", result.Busy.Select(part => part.ToString("P0", CultureInfo.InvariantCulture)));

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
