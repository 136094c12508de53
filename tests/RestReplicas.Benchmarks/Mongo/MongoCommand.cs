using System.CommandLine;

namespace RestReplicas.Benchmarks.Mongo;

internal static class MongoCommand
{
    private const string Examples = """
        mongodb                                                  all rows, with 200,000 orders
        mongodb --only get-1,get-64 --thousands 20 --rounds 5    two rows, with 20,000 orders
        mongodb --only whole --thousands 1000                    counts, scans, totals and bulk changes of a million orders
        mongodb --only indexes --thousands 1000 --nodes 1        new indexes and the calls after them, with one node for each store
        mongodb --only tasks --thousands 300 --nodes 1           lists, large documents, export, import and backup
        mongodb --only everyday --beside old/RestReplicas.dll    the other rows, also beside another build
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("mongodb", "The same Node.js program on RestReplicas and on a MongoDB replica set.", Examples);
        var thousands = command.Number("--thousands", "Thousands of orders in each store", 2, 5000, 200);
        var rounds = command.Number("--rounds", "Rounds of each row that count; except for indexes, one comes before", 1, 100, 3);
        var milliseconds = command.Number("--milliseconds", "How long each side is measured in each round", 50, 60_000, 1400);
        var only = command.Only("Only these rows", "ROWS", MongoRow.All, row => row.Word, row => row.Group);
        var nodes = command.Number("--nodes", "Nodes of each store", 1, Testbed.Members, Testbed.Members);
        var beside = command.Beside();
        var otherClient = command.Takes(
            new Option<FileInfo>("--beside-client") { Description = "The other build's node.js, for tasks" }.AcceptExistingOnly());
        return command.Runs((parsed, folder, cancelled) =>
        {
            var plan = new MongoPlan(
                1000 * parsed.GetValue(thousands),
                parsed.GetValue(rounds),
                parsed.GetValue(milliseconds),
                parsed.GetValue(only) ?? MongoRow.All,
                folder)
            {
                Nodes = parsed.GetValue(nodes),
                OtherBuild = parsed.GetValue(beside)?.FullName,
                OtherClient = parsed.GetValue(otherClient)?.FullName,
            };
            return new MongoBenchmark(plan).Run(cancelled);
        });
    }
}
