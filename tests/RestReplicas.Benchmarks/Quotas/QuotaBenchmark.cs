using RestReplicas.Benchmarks.Comparing;

namespace RestReplicas.Benchmarks.Quotas;

internal sealed record QuotaPlan
{
    /// <summary>The quota of each member.</summary>
    public required double Processors { get; init; }

    public required int Mebibytes { get; init; }

    public required int Rounds { get; init; }

    /// <summary>The length of each of the two periods of steady writes.</summary>
    public required TimeSpan Period { get; init; }

    /// <summary>The RestReplicas.dll that is measured.</summary>
    public required string Program { get; init; }

    /// <summary>The RestReplicas.dll of another build; null for none.</summary>
    public string? OtherBuild { get; init; }

    public bool HasEtcd { get; init; }

    public required string Folder { get; init; }
}

/// <summary>Starts new clusters in turn, with each member in control groups as a container has them.</summary>
internal sealed class QuotaBenchmark(QuotaPlan plan)
{
    /// <summary>The period of a quota in Docker and Kubernetes, in microseconds.</summary>
    private const int ContainerPeriod = 100_000;

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        var sides = ListSides();
        for (var round = 0; round < plan.Rounds; round++)
        {
            for (var turn = 0; turn < sides.Count; turn++)
            {
                var side = sides[(round + turn) % sides.Count];
                Console.WriteLine($"Round {round + 1} of {plan.Rounds}: {side.Name}");
                side.Runs.Add(await Measure(side, cancelled));
            }
        }

        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{plan.Processors} processors and {plan.Mebibytes} MiB for each member. Medians of {plan.Rounds} new clusters, with their "
            + $"ranges. Two periods of {plan.Period.TotalSeconds} s, with {QuotaRun.WritesPerSecond} writes a second. {machine}\n\n"
            + $"{TableOf(sides)}\n");
        var file = Path.Combine(plan.Folder, "quota.md");
        await File.WriteAllTextAsync(file, text, cancelled);
        Console.WriteLine($"\n{text}\nWritten to {file}.");
    }

    private static MarkdownTable TableOf(List<Side> sides)
    {
        var table = new MarkdownTable(1, ["", .. sides.Select(side => side.Name)]);
        foreach (var row in QuotaRow.All)
        {
            table.Add([row.Title, .. sides.Select(side => CellOf(row, [.. side.Runs.Select(run => run[row])]))]);
        }

        return table;
    }

    private static string CellOf(QuotaRow row, List<double> values) =>
        $"{row.ToText(RowResult.Median(values))} ({row.ToText(values.Min())}–{row.ToText(values.Max())})";

    private List<Side> ListSides()
    {
        List<Side> sides = [new("RestReplicas", (testbed, logs) => new Ours(testbed, logs) { Program = plan.Program })];
        if (plan.OtherBuild is { } otherBuild)
        {
            sides.Add(new("other build", (testbed, logs) => new Ours(testbed, logs) { Program = otherBuild }));
        }

        if (plan.HasEtcd)
        {
            sides.Add(new("etcd", (testbed, logs) => new Etcd(testbed, logs)));
        }

        return sides;
    }

    private async Task<Dictionary<QuotaRow, double>> Measure(Side side, CancellationToken cancelled)
    {
        using var processors = new MachineGroups(Testbed.Members);
        using var memory = new SmallMachines(plan.Mebibytes);
        processors.Limit(plan.Processors, ContainerPeriod);
        var testbed = new GroupedLoopback(member => [.. memory.Entering(member), .. processors.Entering(member)]);
        var logs = Directory.CreateDirectory(Path.Combine(plan.Folder, "quota-logs", side.Name)).FullName;
        await using var store = side.Create(testbed, logs);
        using var client = new PatientClient(store);
        return await new QuotaRun(store, client, plan.Period, cancelled).Measure();
    }

    private sealed record Side(string Name, Func<Testbed, string, HttpStore> Create)
    {
        public List<Dictionary<QuotaRow, double>> Runs { get; } = [];
    }
}
