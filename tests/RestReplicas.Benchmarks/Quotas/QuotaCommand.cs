using System.CommandLine;

namespace RestReplicas.Benchmarks.Quotas;

internal static class QuotaCommand
{
    private const string Examples = """
        quota --program app/RestReplicas.dll            the image's program with a quarter of a processor: 15 minutes; needs root
        quota --millis 100 --rounds 1 --without-etcd    a first look at a tenth of a processor
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("quota", "New clusters in small containers, beside etcd.", Examples);
        var millis = command.Number("--millis", "Thousandths of a processor for each member", 50, 2000, 250);
        var memory = command.Number("--memory", "MiB of memory for each member, with its page cache", 64, 1 << 20, 256);
        var rounds = command.Number("--rounds", "New clusters of each store", 1, 100, 3);
        var seconds = command.Number("--seconds", "The length of each of the two periods of steady writes", 5, 600, 60);
        var program = new Option<FileInfo>("--program") { Description = "RestReplicas.dll to measure, in place of this build's" };
        command.Takes(program.AcceptExistingOnly());
        var beside = command.Beside();
        var withoutEtcd = command.WithoutEtcd();
        return command.Runs((parsed, folder, cancelled) =>
        {
            var plan = new QuotaPlan
            {
                Processors = parsed.GetValue(millis) / 1000.0,
                Mebibytes = parsed.GetValue(memory),
                Rounds = parsed.GetValue(rounds),
                Period = TimeSpan.FromSeconds(parsed.GetValue(seconds)),
                Program = parsed.GetValue(program)?.FullName ?? Programs.Replica,
                OtherBuild = parsed.GetValue(beside)?.FullName,
                HasEtcd = !parsed.GetValue(withoutEtcd),
                Folder = folder,
            };
            return new QuotaBenchmark(plan).Run(cancelled);
        });
    }
}
