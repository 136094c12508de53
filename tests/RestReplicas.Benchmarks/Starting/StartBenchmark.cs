using RestReplicas.Benchmarks.Comparing;

namespace RestReplicas.Benchmarks.Starting;

/// <param name="Slices">Of a load that begins when a leader serves.</param>
/// <param name="Out">The folder for the table and the logs.</param>
internal sealed record StartPlan(int Rounds, int Slices, TimeSpan Slice, string Out);

/// <param name="Serves">How long it takes from the command until a leader serves.</param>
internal sealed record Beginning(TimeSpan Serves, IReadOnlyList<Driven> Slices);

/// <summary>New clusters, one after the other: how fast each is from its first moment on.</summary>
internal sealed class StartBenchmark(StartPlan plan)
{
    private const int Connections = 64;
    private static readonly string[] Stores = ["RestReplicas", "etcd"];

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        var logs = Directory.CreateDirectory(Path.Combine(plan.Out, "start-logs")).FullName;
        var rounds = await Rounds.Run(plan.Rounds, Stores.Length, async (side, round) =>
        {
            await using HttpStore store = side == 0 ? new OneCommand(Ports.FreeForLocal(), logs) : new Etcd(new Loopback(), logs);
            var beginning = await Measure(store, cancelled);
            Console.WriteLine($"{round}: {Stores[side]} serves after {beginning.Serves.TotalSeconds:0.0} s, then {string.Join(", ", beginning.Slices.Select(s => Text(s.Throughput)))} writes/s");
            return beginning;
        });
        await Write(machine, rounds, cancelled);
    }

    private async Task<Beginning> Measure(HttpStore store, CancellationToken cancelled)
    {
        var watch = Stopwatch.StartNew();
        await store.Begin(cancelled);
        var (serves, leader) = (watch.Elapsed, await store.Leader(cancelled));
        var slices = new List<Driven>();
        for (var slice = 0; slice < plan.Slices; slice++)
        {
            slices.Add(await store.Load(writes: 1).Drive(store.Urls[leader], Connections, plan.Slice, cancelled));
        }

        return slices.Sum(s => s.Errors) is > 0 and var errors ? throw new Refusal($"{errors} writes failed; the logs are in {plan.Out}.") : new(serves, slices);
    }

    private async Task Write(string machine, List<Beginning[]> rounds, CancellationToken cancelled)
    {
        var slices = Enumerable.Range(0, plan.Slices).ToList();
        string[] heads = [.. slices.Select(s => string.Create(CultureInfo.InvariantCulture, $"{s * plan.Slice.TotalSeconds:0}–{(s + 1) * plan.Slice.TotalSeconds:0} s"))];
        var table = new MarkdownTable(1, ["writes/s", "serves after", .. heads]);
        foreach (var (side, name) in Stores.Index())
        {
            var serves = RowResult.Median([.. rounds.Select(r => r[side].Serves.TotalSeconds)]);
            table.Add([name, string.Create(CultureInfo.InvariantCulture, $"{serves:0.0} s"), .. slices.Select(s => Text(RowResult.Median([.. rounds.Select(r => r[side].Slices[s].Throughput)])))]);
        }

        var ratios = slices.Select(s => RowResult.Median([.. rounds.Select(r => r[0].Slices[s].Throughput / r[1].Slices[s].Throughput)]));
        table.Add(["RestReplicas ÷ etcd", "", .. ratios.Select(r => r.ToString("0.00", CultureInfo.InvariantCulture))]);
        var text = string.Create(CultureInfo.InvariantCulture, $"""
            {table}

            {machine}

            Medians of {plan.Rounds} new clusters of each, in turn, after one of each that is not counted. wrk writes documents of {Samples.Bytes} bytes over
            {Connections} connections as soon as all three members serve. Each is started as its users would, and its program is there already:

                dotnet run --project src/RestReplicas.Local
                etcd --name n1 --initial-cluster n1=…,n2=…,n3=… …    (three times, with its default settings, asked through its JSON gateway)
            """);
        await File.WriteAllTextAsync(Path.Combine(plan.Out, "start.md"), $"{text}\n", cancelled);
        Console.WriteLine($"\n{text}");
    }

    private static string Text(double number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
