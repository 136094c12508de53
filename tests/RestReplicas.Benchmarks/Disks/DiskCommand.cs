using System.CommandLine;

namespace RestReplicas.Benchmarks.Disks;

internal static class DiskCommand
{
    private const string Examples = """
        disk                                                     all rows, with a million orders; needs root
        disk --only import,index --beside old/RestReplicas.dll   two rows, also beside another build
        disk --without-mongodb --slow leader --only import       the leader's disk has a third of the speed
        disk --memory 1024 --thousands 3000 --only count         a database that has outgrown the memory
        """;

    public static Command Make()
    {
        var command = new BenchmarkCommand("disk", "Users' writes beside heavy loads, on disks with a cloud's limits.", Examples);
        var thousands = command.Number("--thousands", "Thousands of orders in each store", 5, 10_000, 1000);
        var runs = command.Number("--runs", "Runs of each row", 1, 4, 1);
        var only = command.Only("Only these rows", "ROWS", DiskRow.All, row => row.Word);
        var randomIds = command.Takes(new Option<bool>("--random-ids") { Description = "Use random ids, not increasing numbers" });
        var slow = command.Takes(new Option<SlowMember?>("--slow") { Description = "Give one member's disk a third of the speed" });
        var memory = command.Number("--memory", "MiB of memory for each member, with its page cache; 0 for no limit", 0, 1 << 20, 0);
        var withoutMongo = command.Takes(new Option<bool>("--without-mongodb") { Description = "Leave out MongoDB" });
        var beside = command.Beside();
        return command.Runs((parsed, folder, cancelled) =>
        {
            var plan = new DiskPlan(1000 * parsed.GetValue(thousands), parsed.GetValue(runs), parsed.GetValue(only) ?? DiskRow.All, folder)
            {
                HasRandomIds = parsed.GetValue(randomIds),
                Slow = parsed.GetValue(slow),
                Mebibytes = parsed.GetValue(memory) is > 0 and var mebibytes ? mebibytes : null,
                HasMongo = !parsed.GetValue(withoutMongo),
                OtherBuild = parsed.GetValue(beside)?.FullName,
            };
            return new DiskBenchmark(plan).Run(cancelled);
        });
    }
}
