using RestReplicas.Operations.Verification;

namespace RestReplicas.Cluster.Tests.Campaigns;

/// <summary>
/// Rounds of faults over real processes. Each round ends with all faults undone: then the cluster must take writes again in
/// bounded time, and everything that its clients saw is checked.
/// </summary>
internal sealed class Campaign(TestCluster cluster, int seed, Action<string> tell)
{
    private const int Clients = 6;

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private int _round;

    /// <summary>A wiped voter is replaced soon, so that it has its vote back at the end of a round.</summary>
    public static ClusterShape Shape(Testbed testbed) => new()
    {
        Testbed = testbed,
        HasDefaultTimeouts = true,
        HasProxies = testbed.Spaces is null,
        Settings = { ["Replication__ReplaceAfter"] = "00:00:02" },
    };

    public CampaignTable Table { get; } = new();

    /// <summary>Kinds of faults that may strike.</summary>
    public required IReadOnlyList<FaultKind> Kinds { get; init; }

    /// <summary>So many whole rounds there are, however long they take.</summary>
    public int Least { get; init; }

    /// <summary>Until the time is over, or something was found, or somebody asks for the end: then after the round.</summary>
    public async Task Run(TimeSpan length, TimeSpan round, CancellationToken stop = default)
    {
        await cluster.Start();
        var end = _watch.Elapsed + length;
        while ((_watch.Elapsed < end || _round < Least) && Table.Violations.Count == 0 && !stop.IsCancellationRequested)
        {
            await Round(round < end - _watch.Elapsed || _round < Least ? round : end - _watch.Elapsed);
        }
    }

    private async Task Round(TimeSpan span)
    {
        _round++;
        var draw = unchecked((seed * 7919) + _round);
        var plan = FaultPlan.Draw(draw, span, [.. cluster.Nodes.Select(n => n.Name)], Kinds);
        await using var load = await Workload.Start(cluster, Clients, draw * Clients);
        IReadOnlyList<Operation> history = [];
        var faults = new Faults(cluster, () => load.Now);
        try
        {
            try
            {
                await faults.Inject(plan);
                await Task.WhenAll(cluster.Nodes.Select(n => n.WaitUntilLive())); // how long programs take to start is the machine's affair
                await load.WaitForProgress();
            }
            finally
            {
                history = await load.Stop();
            }

            await cluster.AllReady();
            await cluster.WaitUntilAllAreVoters();
            var judgement = await load.Check(untraceable: o => faults.MayBeGone(o.Node, o.Sent));
            history = judgement.History;
            Table.Violations.AddRange(judgement.Violations);
            Table.Lost += judgement.Lost;
            Table.Trimmed += judgement.Changes is null ? 1 : 0;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            Table.Violations.Add($"{error.GetType().Name}: {error.Message}");
        }

        Table.Add([.. faults.Injected], history);
        tell(string.Create(CultureInfo.InvariantCulture, $"round {_round}: {plan.Count} faults, {history.Count} operations, {load.Now.TotalSeconds:F0} s, {Table.Violations.Count} violations"));
        if (Table.Violations.Count > 0)
        {
            Keep(faults.Injected, history);
        }
    }

    private void Keep(IEnumerable<InjectedFault> struck, IReadOnlyList<Operation> history)
    {
        var folder = Path.Combine(Programs.Repository, "artifacts", "campaign");
        Directory.CreateDirectory(folder);
        var file = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"seed{seed}-round{_round}.txt"));
        File.WriteAllLines(file, [.. Table.Violations, "", .. struck.OrderBy(s => s.Began).Select(s => s.ToString()), "", .. history.Select(o => o.ToString())]);
        tell($"the whole round is in {file}");
    }
}
