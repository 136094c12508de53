using System.CommandLine;

namespace RestReplicas.Benchmarks.Comparing;

internal static class CompareCommand
{
    private const string Examples = """
        compare                                             everything, 15 rounds and one not counted; says how many minutes are left
        compare --rounds 1 --seconds 2 --only writes-64     a first look at one row
        compare --only local,mix --without-etcd --without-postgresql
                                                            two rows, ours alone
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("compare", "Writes and reads beside a three-node etcd, a replicated PostgreSQL and a bare Kestrel: throughput, latency and processor time.", Examples);
        var rounds = command.Number("--rounds", "Rounds of each row that count; one more comes before them", 1, 100, 15);
        var seconds = command.Number("--seconds", "How long each cluster is measured in each round", 1, 600, 2);
        var warmUp = command.Number("--warm-up", "Seconds of the same load before that", 1, 600, 1);
        var only = command.Only("Only these rows", "ROWS", Row.All, r => r.Word);
        var withoutEtcd = command.WithoutEtcd();
        var withoutPostgres = command.Takes(new Option<bool>("--without-postgresql") { Description = "Leave out PostgreSQL" });
        return command.Runs((parsed, folder, cancelled) => new CompareBenchmark(new(
            parsed.GetValue(rounds),
            TimeSpan.FromSeconds(parsed.GetValue(warmUp)),
            TimeSpan.FromSeconds(parsed.GetValue(seconds)),
            parsed.GetValue(only) ?? Row.All,
            [.. parsed.GetValue(withoutEtcd) ? [Store.Etcd] : Array.Empty<Store>(), .. parsed.GetValue(withoutPostgres) ? [Store.Postgres] : Array.Empty<Store>()],
            folder)).Run(cancelled));
    }
}
