using System.CommandLine;

namespace RestReplicas.Benchmarks.Starting;

internal static class StartCommand
{
    private const string Examples = """
        start                           3 rounds and one not counted: 4 minutes
        start --rounds 1 --slices 2     a first look
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("start", "Writes into new clusters, from the moment on that a leader serves, beside etcd: each is started by the commands that a user would type.", Examples);
        var rounds = command.Number("--rounds", "New clusters of each store that count; one more comes before them", 1, 100, 3);
        var slices = command.Number("--slices", "Slices of each load", 1, 100, 4);
        var seconds = command.Number("--seconds", "How long a slice is", 1, 600, 5);
        return command.Runs((parsed, folder, cancelled) => new StartBenchmark(new(
            parsed.GetValue(rounds),
            parsed.GetValue(slices),
            TimeSpan.FromSeconds(parsed.GetValue(seconds)),
            folder)).Run(cancelled));
    }
}
