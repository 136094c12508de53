namespace RestReplicas.Benchmarks.Failover;

internal sealed record FailoverPlan(int Rounds, IReadOnlyList<Fault> Faults, bool WithEtcd, string Out);

/// <summary>Fault by fault, ours in each state of Redis, and then etcd, so that all see the machine in about the same state.</summary>
internal sealed class FailoverBenchmark(FailoverPlan plan)
{
    private readonly FailoverTable _table = new();
    private string _cables = "";

    public async Task Run(CancellationToken cancelled)
    {
        Console.WriteLine($"The lease is kept by {Needed.Redis}.");
        if (plan.WithEtcd)
        {
            Console.WriteLine($"Beside {Needed.Etcd}, default settings.");
        }

        foreach (var fault in plan.Faults)
        {
            await Measure(fault, "RestReplicas", (testbed, logs) => new Ours(testbed, logs), cancelled);
            await Measure(fault, "RestReplicas without Redis", (testbed, logs) => new Ours(testbed, logs) { HasRedis = false }, cancelled);
            if (fault.IsFailure)
            {
                await Measure(fault.AfterRedis(), "RestReplicas, Redis down before", (testbed, logs) => new Ours(testbed, logs), cancelled);
                await Measure(fault.WithRedis(), "RestReplicas, Redis fails too", (testbed, logs) => new Ours(testbed, logs), cancelled);
            }

            if (plan.WithEtcd)
            {
                await Measure(fault, "etcd", (testbed, logs) => new Etcd(testbed, logs), cancelled);
            }
        }

        var text = $"{_table}\n\n{Explanation}\n";
        Directory.CreateDirectory(plan.Out);
        var file = Path.Combine(plan.Out, "failover.md");
        await File.WriteAllTextAsync(file, text, cancelled);
        Console.WriteLine($"\n{text}\nWritten to {file}.");
    }

    private string Explanation => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        Longest time without an acknowledged write, from the fault to 3 s after it; "without a fault" is the same in the 2 s
        before it (median). Client: {Load.Loops} closed loops of 200-byte writes, {Load.Pause.TotalMilliseconds} ms between them,
        {Load.RequestLimit.TotalMilliseconds} ms for a request, then the next member; the same for all. Three members on one machine;
        {_cables}.
        {Machine.InWords}
        """);

    private async Task Measure(Fault fault, string store, Func<Testbed, string, HttpStore> make, CancellationToken cancelled)
    {
        Console.WriteLine($"{fault.Name}, {store}: starting three members");
        await using var testbed = await Testbed.Create();
        _cables = testbed.Cables;
        await using var cluster = make(testbed, Logs(fault, store));
        await cluster.Begin(cancelled);
        var rounds = new List<Round>();
        while (rounds.Count < plan.Rounds)
        {
            await fault.Prepare(cluster, cancelled);
            var round = await Round.Play(fault, cluster, testbed, cancelled);
            rounds.Add(round);
            var gap = round.Gap is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms") : "no end";
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{fault.Name}, {store}, round {rounds.Count} of {plan.Rounds}: {gap} (at {round.StruckAt:HH:mm:ss.fff}Z: {round.Notes})"));
        }

        _table.Add(fault, store, rounds);
    }

    /// <summary>Of this run only; the times in them can be matched with those that are printed.</summary>
    private string Logs(Fault fault, string store)
    {
        var folder = Path.Combine(plan.Out, $"failover-{fault.Word}-{store.Replace(",", "", StringComparison.Ordinal).Replace(' ', '-')}");
        if (Directory.Exists(folder))
        {
            foreach (var old in Directory.EnumerateFiles(folder, "*.log"))
            {
                File.Delete(old);
            }
        }

        return Directory.CreateDirectory(folder).FullName;
    }
}
