using RestReplicas.Benchmarks.Comparing;

namespace RestReplicas.Benchmarks.Features;

/// <summary>Compares the writes of two clusters that differ in one feature, or in their build.</summary>
/// <param name="otherBuild">Null to compare with this build's default settings.</param>
internal sealed class FeaturesBenchmark(int rounds, TimeSpan time, string? otherBuild, string folder)
{
    private static readonly int[] Connections = [64, 1];

    /// <summary>The time in which .NET compiles the hot code of a load.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    public async Task Run(IReadOnlyList<Feature> features, CancellationToken cancelled)
    {
        var report = new Report("features");
        foreach (var feature in features)
        {
            await using var measured = Create(feature, Programs.Replica, "measured");
            await using var baseline = Create(otherBuild is null ? Feature.Defaults : feature, otherBuild ?? Programs.Replica, "baseline");
            await measured.Begin(cancelled);
            await baseline.Begin(cancelled);
            foreach (var connections in Connections)
            {
                var name = $"{feature.Name}, connections: {connections}";
                var ratios = await Compare(name, [measured, baseline], connections, cancelled);
                var against = otherBuild is null ? "the default settings" : "the other build";
                var range = $"{rounds} rounds of {time.TotalSeconds} s: {ratios.Min():0.00}–{ratios.Max():0.00}";
                report.Add(name, RowResult.Median(ratios), $"times the writes of {against}; {range}");
            }
        }

        await report.Write(folder, cancelled);
    }

    private static async Task<double> Write(FeatureCluster cluster, int connections, TimeSpan duration, CancellationToken cancelled)
    {
        var leader = cluster.Urls[await cluster.Leader(cancelled)];
        var driven = await cluster.Load(writes: 1).Drive(leader, connections, duration, cancelled);
        var stayed = leader == cluster.Urls[await cluster.Leader(cancelled)];
        return driven.Errors == 0 && stayed ? driven.Throughput : throw new Refusal("Writes failed, or the leader changed.");
    }

    private async Task<List<double>> Compare(string name, FeatureCluster[] clusters, int connections, CancellationToken cancelled)
    {
        foreach (var cluster in clusters)
        {
            Console.WriteLine($"{name}: warming up");
            await Write(cluster, connections, WarmUp, cancelled);
        }

        var results = await Rounds.Run(rounds, clusters.Length, async (side, round) =>
        {
            var throughput = await Write(clusters[side], connections, time, cancelled);
            Console.WriteLine($"{name}, {round}: {(side == 0 ? "measured" : "baseline")} {throughput:N0}/s");
            return throughput;
        });
        return results.ConvertAll(round => round[0] / round[1]);
    }

    private FeatureCluster Create(Feature feature, string program, string name) =>
        new(feature, Logs(name)) { Program = program, HasPeerTls = feature.HasPeerTls };

    private string Logs(string name) => Directory.CreateDirectory(Path.Combine(folder, "features-logs", name)).FullName;
}
