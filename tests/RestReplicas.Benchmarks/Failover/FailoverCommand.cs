using System.CommandLine;

namespace RestReplicas.Benchmarks.Failover;

internal static class FailoverCommand
{
    private const string Examples = """
        failover                          all faults, 20 rounds each: about 70 minutes
        failover --rounds 5               a first look: about 20 minutes
        failover --only kill,transfer     only these faults
        failover --without-etcd           ours alone
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("failover", "Time without acknowledged writes when the leader is killed, frozen, cut off, asked to hand over or to stop.", Examples);
        var rounds = command.Number("--rounds", "Faults of each kind", 1, 1000, 20);
        var only = command.Only("Only these faults", "FAULTS", Fault.All, f => f.Word);
        var withoutEtcd = command.WithoutEtcd();
        return command.Runs((parsed, folder, cancelled) => new FailoverBenchmark(new(
            parsed.GetValue(rounds),
            parsed.GetValue(only) ?? Fault.All,
            !parsed.GetValue(withoutEtcd),
            folder)).Run(cancelled));
    }
}
