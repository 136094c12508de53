using System.CommandLine;

namespace RestReplicas.Benchmarks.Lists;

internal static class ListsCommand
{
    private const string Examples = """
        lists                                    2,000 documents against 200,000, 5 rounds: about 3 minutes
        lists --large 20000 --rounds 3           a first look
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("lists", "Filters and sorts over a large collection and a small one, with an index and without.", Examples);
        var rounds = command.Number("--rounds", "Rounds of each question", 1, 100, 5);
        var requests = command.Number("--requests", "Requests of each question in each round", 1, 10_000, 100);
        var small = command.Number("--small", "Documents of the small collection", 1_000, 1_000_000, 2_000);
        var large = command.Number("--large", "Documents of the large collection", 1_000, 10_000_000, 200_000);
        return command.Runs((parsed, folder, cancelled) => new ListsBenchmark(
            new(parsed.GetValue(rounds), parsed.GetValue(requests), parsed.GetValue(small), parsed.GetValue(large), folder)).Run(cancelled));
    }
}
