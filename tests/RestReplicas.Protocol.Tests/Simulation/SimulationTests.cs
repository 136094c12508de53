using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>
/// Two million steps over two hundred seeds, every check after every step. <c>SEED=7</c> replays one run,
/// <c>STEPS=50000</c> makes each longer, <c>SEEDS=1000</c> soaks.
/// </summary>
public sealed class SimulationTests
{
    private static readonly long Steps = Setting("STEPS", 10_000);
    private static readonly long Seeds = Setting("SEEDS", 200);

    [Fact]
    public void No_invariant_is_violated_in_simulations_with_random_faults()
    {
        var seeds = Environment.GetEnvironmentVariable("SEED") is { Length: > 0 } one
            ? [ulong.Parse(one, CultureInfo.InvariantCulture)]
            : Enumerable.Range(1, (int)Seeds).Select(i => (ulong)i).ToArray();
        var counters = new Dictionary<string, long>();
        var steps = 0L;
        foreach (var cluster in seeds.AsParallel().Select(seed => Run(seed, Steps)))
        {
            steps += cluster.Steps;
            foreach (var (what, count) in cluster.Observer.Counters)
            {
                counters[what] = counters.GetValueOrDefault(what) + count;
            }
        }

        TestContext.Current.SendDiagnosticMessage(
            $"{steps} steps over {seeds.Length} seeds; {string.Join(", ", counters.Select(l => $"{l.Value} {l.Key}"))}");
        if (seeds.Length >= 100)
        {
            Assert.True(steps >= 1_000_000 || Steps * seeds.Length < 1_000_000, $"only {steps} steps were run");
            string[] all = ["hard states", "elections", "acknowledged writes", "linearizable reads", "bounded reads", "position reads", "trims", "snapshots installed"];
            Assert.True(counters.GetValueOrDefault(Observer.PipelinedBatches) > 1000, "hardly any batches were pipelined");
            Assert.True(counters.GetValueOrDefault(Observer.EmptyBatches) > 1000, "hardly any empty batches were sent");
            Assert.All(all, what => Assert.True(counters.GetValueOrDefault(what) > 100, $"hardly any {what} were checked"));
            string[] rare = ["repairs", "wiped disks", "transfers", "changes of voters", "yields", "levels raised", "jumps of all clocks", "writes that are too large", Observer.DegradedLeaders];
            Assert.All(rare, what => Assert.True(counters.GetValueOrDefault(what) > 5, $"hardly any {what} were seen"));
        }
    }

    [Fact]
    public void No_invariant_is_violated_while_a_too_old_release_is_replaced_and_nodes_crash_during_the_raise_of_the_level()
    {
        var runs = Enumerable.Range(1, (int)Seeds / 2).AsParallel().Select(seed => Run((ulong)seed, Steps, beginsTooOld: true));
        var counters = runs.Select(cluster => cluster.Observer.Counters).ToList();

        Assert.InRange(counters.Sum(run => run.GetValueOrDefault(TooOldRelease.Raises)), counters.Count, long.MaxValue);
        Assert.InRange(counters.Sum(run => run.GetValueOrDefault(TooOldRelease.Crashes)), counters.Count / 2, long.MaxValue);
    }

    [Fact]
    public void A_simulation_is_deterministic_for_a_given_seed()
    {
        Assert.Equal(Run(42, 20_000).Trace, Run(42, 20_000).Trace);
        Assert.NotEqual(Run(42, 5_000).Trace, Run(43, 5_000).Trace);
    }

    private static SimCluster Run(ulong seed, long steps, bool beginsTooOld = false)
    {
        try
        {
            var cluster = new SimCluster(seed, beginsTooOld: beginsTooOld);
            cluster.Run(steps);
            cluster.Converge();
            cluster.DegradeMachines();
            return cluster;
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"replay with SEED={seed} STEPS={steps}: {e.Message}", e);
        }
    }

    private static long Setting(string name, long standard) =>
        long.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : standard;
}
