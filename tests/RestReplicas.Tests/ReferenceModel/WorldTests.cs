namespace RestReplicas.Tests.ReferenceModel;

/// <summary>
/// Random clients use all of the API, on nodes whose limits are small and whose time passes, and each answer is compared with a plain model. A
/// failure tells the seed, and the shortest history that still fails. <c>SEED=7</c> replays one history, <c>SEEDS=100</c> tries more of them, and
/// <c>STEPS=10000</c> longer ones.
/// </summary>
public sealed class WorldTests
{
    private static readonly TimeSpan ShortenLimit = TimeSpan.FromSeconds(Setting("SHORTEN") ?? 120);

    [Fact]
    public Task A_single_node_matches_the_reference_model_under_random_requests() => Run(voters: 1, seeds: 1);

    /// <summary>They are asked in turn. Leaders are killed, and nodes return by snapshots.</summary>
    [Fact, Tier(Tier.Extended)]
    public Task Three_nodes_match_the_reference_model_under_random_requests() => Run(voters: 3, seeds: 2);

    private static async Task Run(int voters, int seeds)
    {
        var (first, last) = Setting("SEED") is { } one ? (one, one) : (1, Setting("SEEDS") ?? seeds);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 2, CancellationToken = Cancelled }; // clusters mostly wait
        await Parallel.ForAsync(first, last + 1, options, async (seed, _) =>
        {
            var steps = StepGenerator.Draw(seed, Setting("STEPS") ?? 420);
            var watch = Stopwatch.StartNew();
            if (await World.FindDifference(voters, steps) is { } found)
            {
                var (shortest, difference) = await Shorten(voters, [.. steps.Take(found.Steps)], found.Difference);
                Assert.Fail($"SEED={seed}, step {found.Steps}: {found.Difference}\n{shortest.Count} steps are enough: {difference}\nafter\n{string.Join('\n', shortest)}");
            }

            TestContext.Current.SendDiagnosticMessage($"seed {seed}: {watch.Elapsed.TotalSeconds:F1} s");
        });
    }

    /// <summary>Leaves out what is not needed: each kind of step, then halves and ever less, down to single steps.</summary>
    private static async Task<(IReadOnlyList<Step> Steps, string Difference)> Shorten(int voters, List<Step> steps, string difference)
    {
        var watch = Stopwatch.StartNew();
        foreach (var kind in steps.Select(step => step.GetType()).Distinct().ToList())
        {
            await FailsWith([.. steps.Where(step => step.GetType() != kind)]);
        }

        for (var size = steps.Count / 2; size > 0; size /= 2)
        {
            for (var at = 0; at < steps.Count;)
            {
                at += await FailsWith([.. steps.Take(at), .. steps.Skip(at + size)]) ? 0 : size;
            }
        }

        return (steps, difference);

        async Task<bool> FailsWith(List<Step> fewer)
        {
            if (fewer.Count == 0 || watch.Elapsed > ShortenLimit || await World.FindDifference(voters, fewer) is not { } still)
            {
                return false;
            }

            (steps, difference) = ([.. fewer.Take(still.Steps)], still.Difference);
            return true;
        }
    }

    private static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
