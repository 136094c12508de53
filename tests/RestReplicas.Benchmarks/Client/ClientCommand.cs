using System.CommandLine;

namespace RestReplicas.Benchmarks.Client;

internal static class ClientCommand
{
    private const string Examples = """
        client                           9 rounds of 4 s for each client and each call: about 5 minutes
        client --rounds 3 --seconds 2    a first look
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("client", "The .NET client beside a bare HttpClient that sends the same.", Examples);
        var rounds = command.Number("--rounds", "Rounds of each call", 1, 100, 9);
        var seconds = command.Number("--seconds", "Seconds of each client in each round", 1, 60, 4);
        var callers = command.Number("--callers", "Callers at once", 1, 256, 16);
        return command.Runs((parsed, folder, cancelled) => new ClientBenchmark(
            new(parsed.GetValue(rounds), parsed.GetValue(seconds), parsed.GetValue(callers), folder)).Run(cancelled));
    }
}
