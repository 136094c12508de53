using System.CommandLine;

namespace RestReplicas.Benchmarks.Comparing;

internal static class CompareCommand
{
    private const string Examples = """
        compare                                             everything, 15 rounds and one not counted; says how many minutes are left
        compare --rounds 1 --seconds 2 --only writes-64     a first look at one row
        compare --only local,mix --without-etcd --without-postgresql
                                                            two rows, ours alone
        compare --only distant --round-trips 20 --rates 500 latency between distant nodes, with requests at random times
        compare --only lag,lag-distant                      how soon a follower has a write
        compare --only writes-1,distant-disk --beside old/RestReplicas.dll
                                                            also beside another build
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand(
            "compare",
            "Writes and reads beside etcd, PostgreSQL and a bare Kestrel: throughput, latency, processor time and lag.",
            Examples);
        var rounds = command.Number("--rounds", "Rounds of each row that count; one more comes before them", 1, 100, 15);
        var seconds = command.Number("--seconds", "How long each cluster is measured in each round", 1, 600, 2);
        var warmUp = command.Number("--warm-up", "Seconds of the same load before that", 1, 600, 1);
        string[] words = [.. Row.All.Concat(LagRows.All).Select(row => row.Word), .. DistantRows.Words];
        var only = command.Only("Only these rows", "ROWS", words, word => word, LagRows.GroupOf);
        var roundTrips = command.Numbers("--round-trips", "Milliseconds between distant nodes and back", 0, 500, [2, 20]);
        var rates = command.Numbers("--rates", "Mean requests a second to distant nodes", 1, 20_000, [50, 500]);
        var beside = command.Beside();
        var withoutEtcd = command.WithoutEtcd();
        var withoutPostgres = command.Takes(new Option<bool>("--without-postgresql") { Description = "Leave out PostgreSQL" });
        var leftOut = new Dictionary<Option<bool>, Store> { [withoutEtcd] = Store.Etcd, [withoutPostgres] = Store.Postgres };
        return command.Runs((parsed, folder, cancelled) =>
        {
            var rows = Row.All.Concat(LagRows.All).Concat(DistantRows.For(parsed.GetValue(roundTrips)!, parsed.GetValue(rates)!));
            var plan = new ComparePlan(
                parsed.GetValue(rounds),
                TimeSpan.FromSeconds(parsed.GetValue(warmUp)),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)),
                [.. rows.Where(row => parsed.GetValue(only)?.Contains(row.Word) ?? true)],
                [.. leftOut.Where(option => parsed.GetValue(option.Key)).Select(option => option.Value)],
                folder);
            return new CompareBenchmark(plan with { OtherBuild = parsed.GetValue(beside)?.FullName }).Run(cancelled);
        });
    }
}
