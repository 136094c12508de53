using System.CommandLine;

namespace RestReplicas.Benchmarks.Features;

internal static class FeaturesCommand
{
    private const string Examples = """
        features                                                    each feature beside the default settings
        features --only defaults,tls --beside old/RestReplicas.dll  this build beside another one, with the same features
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("features", "Writes with a feature, beside the default settings or another build.", Examples);
        var rounds = command.Number("--rounds", "Rounds that count", 1, 100, 15);
        var seconds = command.Number("--seconds", "Seconds of each cluster in each round", 1, 60, 2);
        var only = command.Only("Only these features", "FEATURES", Feature.All, feature => feature.Word);
        var beside = command.Beside();
        return command.Runs((parsed, folder, cancelled) =>
        {
            var time = TimeSpan.FromSeconds(parsed.GetValue(seconds));
            var benchmark = new FeaturesBenchmark(parsed.GetValue(rounds), time, parsed.GetValue(beside)?.FullName, folder);
            return benchmark.Run(parsed.GetValue(only) ?? Feature.All, cancelled);
        });
    }
}
