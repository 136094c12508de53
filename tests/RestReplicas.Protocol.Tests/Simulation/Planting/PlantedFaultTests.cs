namespace RestReplicas.Protocol.Tests.Simulation.Planting;

/// <summary>
/// A simulator is as good as the bugs it has caught: it finds every one of these. <c>FAULT=quorum SEEDS=5000</c> looks longer
/// for those with that word in their name.
/// </summary>
[Tier(Tier.Full)]
public sealed class PlantedFaultTests
{
    private static readonly int Seeds =
        int.TryParse(Environment.GetEnvironmentVariable("SEEDS"), CultureInfo.InvariantCulture, out var seeds) ? Math.Max(400, seeds) : 400;

    private static readonly string Wanted = Environment.GetEnvironmentVariable("FAULT") ?? "";

    private const long Steps = 10_000;

    [Fact, Tier(Tier.Full)]
    public void Each_bug_injected_to_test_the_simulator_patches_exactly_one_place_in_the_source_code() =>
        Assert.All(PlantedFault.All, fault => FaultCompiler.Plant(fault));

    [Fact, Tier(Tier.Extended)]
    public void The_simulator_finds_every_deliberately_injected_bug()
    {
        var missed = new List<string>();
        Parallel.ForEach(PlantedFault.All.Where(f => f.Name.Contains(Wanted, StringComparison.Ordinal)), new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, fault =>
        {
            var clock = Stopwatch.StartNew();
            var findViolation = FaultCompiler.Compile(fault);
            for (var i = 0; i < Seeds; i++)
            {
                var seed = fault.Seed + i;

                // A violation counts only if the same run has none without the fault.
                if (findViolation((ulong)seed, Steps) is { } found && SimCluster.FindViolation((ulong)seed, Steps) is null)
                {
                    TestContext.Current.SendDiagnosticMessage($"{fault}: seed {seed}, {clock.Elapsed.TotalSeconds:0.0} s: {found}");
                    return;
                }
            }

            lock (missed)
            {
                missed.Add(fault.Name);
            }
        });
        const string Advice = "A change of the protocol changes all runs. Search with SEEDS=5000 and -diagnostics, and record the seeds.";
        Assert.True(missed.Count == 0, $"Not found over {Seeds} seeds: {string.Join("; ", missed)}. {Advice}");
    }
}
