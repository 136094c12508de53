using System.CommandLine;

namespace RestReplicas.Benchmarks.Growth;

internal static class GrowthCommand
{
    private const string Examples = """
        growth                                  all features, with 30,000 and 300,000 documents
        growth --thousands 5                    a first look
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("growth", "The time and memory of each feature, at one size and at ten times that.", Examples);
        var thousands = command.Number("--thousands", "Thousands of documents at the smaller size", 1, 100, 30);
        return command.Runs((parsed, folder, cancelled) => new GrowthBenchmark(1000 * parsed.GetValue(thousands), folder).Run(cancelled));
    }
}
