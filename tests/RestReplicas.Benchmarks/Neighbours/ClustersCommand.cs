using System.CommandLine;

namespace RestReplicas.Benchmarks.Neighbours;

internal static class ClustersCommand
{
    private const string Examples = """
        clusters                           5 rounds of 8 s for one cluster and for three, each under two loads: about 6 minutes
        clusters --rounds 1 --seconds 3    a first look, in a minute
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("clusters", "Writes into one cluster and into three on the same three machines, for which control groups stand.", Examples);
        var rounds = command.Number("--rounds", "Rounds that count; one more comes before them", 1, 100, 5);
        var seconds = command.Number("--seconds", "How long each side is measured in each round", 1, 600, 8);
        var connections = command.Number("--connections", "Connections, in all under the first load and to each of three clusters under the second", 3, 3000, 192);
        return command.Runs((parsed, folder, cancelled) => new ClustersBenchmark(new(
            parsed.GetValue(rounds), TimeSpan.FromSeconds(parsed.GetValue(seconds)), parsed.GetValue(connections), folder)).Run(cancelled));
    }
}
