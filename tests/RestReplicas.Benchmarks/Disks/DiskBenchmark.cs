using RestReplicas.Benchmarks.Mongo;
using RestReplicas.Harness.Disks;

namespace RestReplicas.Benchmarks.Disks;

internal enum SlowMember
{
    Leader,
    Follower,
}

internal sealed record DiskPlan(int Documents, int Runs, IReadOnlyList<DiskRow> Rows, string Folder)
{
    public bool HasRandomIds { get; init; }

    /// <summary>The member whose disk has a third of the speed; null for none.</summary>
    public SlowMember? Slow { get; init; }

    /// <summary>The memory of each member; null for no limit.</summary>
    public int? Mebibytes { get; init; }

    /// <summary>The indexes that grow with the documents. A hyphen separates two paths.</summary>
    public string[] Indexes => Rows.Contains(DiskRow.Count) ? ["customer", "at", "status-at"] : ["customer", "at"];

    public bool HasMongo { get; init; }

    /// <summary>The RestReplicas.dll of another build; null for none.</summary>
    public string? OtherBuild { get; init; }
}

/// <summary>Runs the stores one after the other on the same three disks. main.mjs makes the loads.</summary>
internal sealed class DiskBenchmark(DiskPlan plan)
{
    /// <summary>The disks count as idle if each writes fewer bytes than this in a second.</summary>
    private const long IdleBytes = 1 << 20;

    private static readonly string Script = Path.Combine(Programs.Repository, "tests", "RestReplicas.Benchmarks", "Disks", "main.mjs");
    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(60);

    /// <summary>An upper bound for the time to store an order with its expiry, on disks without limits.</summary>
    private static readonly TimeSpan TimeToStore = TimeSpan.FromMilliseconds(0.2);

    private readonly string _node = Needed.NodeWithMongoDriver;
    private readonly LimitedDisk[] _disks = [.. Enumerable.Range(0, Testbed.Members).Select(_ => new LimitedDisk())];
    private readonly MarkdownTable _table = new(2, DiskRun.Heads);

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        try
        {
            await MeasureStores(cancelled);
        }
        finally
        {
            await Task.WhenAll(_disks.Select(disk => disk.DisposeAsync().AsTask()));
        }

        var ids = plan.HasRandomIds ? "random" : "increasing";
        var slow = plan.Slow is null ? "" : $" {plan.Slow}: a third of that.";
        var memory = plan.Mebibytes is null ? "" : $" {plan.Mebibytes} MiB of memory for each member, and cold files before each row.";
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{plan.Documents:N0} orders with {ids} ids and {plan.Indexes.Length} indexes.{memory} "
            + $"Disks with {LimitedDisk.OperationsPerSecond:N0} operations and {LimitedDisk.BytesPerSecond >> 20} MiB a second.{slow} "
            + $"MB and operations: written to each disk. {machine}\n\n{_table}\n");
        var file = Path.Combine(plan.Folder, "disk.md");
        await File.WriteAllTextAsync(file, text, cancelled);
        Console.WriteLine($"\n{text}\nWritten to {file}.");
    }

    private async Task MeasureStores(CancellationToken cancelled)
    {
        if (LimitedDisk.Obstacle is { } obstacle)
        {
            throw new Refusal(obstacle);
        }

        var mongod = plan.HasMongo ? Needed.Mongo : null;
        using var machines = plan.Mebibytes is { } memory ? new SmallMachines(memory) : null;
        foreach (var disk in _disks)
        {
            await disk.Create();
        }

        Console.WriteLine(string.Join(" | ", DiskRun.Heads));
        await MeasureBuild("RestReplicas", Programs.Replica, machines, cancelled);
        if (plan.OtherBuild is { } otherBuild)
        {
            await MeasureBuild("other build", otherBuild, machines, cancelled);
        }

        if (mongod is not null)
        {
            await using var mongo = new MongoMembers(LogFolder("MongoDB"), FoldersOf("MongoDB")) { Machines = machines };
            await mongo.Begin(cancelled);

            // The member that initiates the replica set becomes its primary.
            await MeasureRows(new("MongoDB", [.. mongo.Hosts], () => Task.FromResult(0)) { IsMongo = true }, cancelled);
        }
    }

    private async Task MeasureBuild(string name, string program, SmallMachines? machines, CancellationToken cancelled)
    {
        var testbed = machines is null ? new Loopback() : new GroupedLoopback(machines.Entering);
        await using var cluster = new Ours(testbed, LogFolder(name)) { Program = program, MemberFolders = FoldersOf(name) };
        await cluster.Begin(cancelled);
        var members = cluster.Urls.Select(url => url.GetLeftPart(UriPartial.Authority));
        await MeasureRows(new(name, [.. members], () => cluster.Leader(cancelled)), cancelled);
    }

    private async Task MeasureRows(Contestant store, CancellationToken cancelled)
    {
        await Measure(store, DiskRow.Load, run: 0, cancelled);
        for (var run = 0; run < plan.Runs; run++)
        {
            foreach (var row in plan.Rows.Where(row => row.HasMongo || !store.IsMongo))
            {
                await Measure(store, row, run, cancelled);
            }
        }
    }

    private async Task Measure(Contestant store, DiskRow row, int run, CancellationToken cancelled)
    {
        var expiresAt = DateTimeOffset.UtcNow + TimeSpan.FromSeconds(10) + (TimeToStore * plan.Documents / 5);
        await Do("prepare");
        await WaitForIdleDisks(cancelled);
        if (plan.Mebibytes is not null)
        {
            await Task.WhenAll(_disks.Select(disk => disk.MakeCold()));
        }

        if (row != DiskRow.Load)
        {
            Limit(leader: await store.FindLeader());
        }

        var before = Array.ConvertAll(_disks, disk => disk.Writes);
        var output = await Do("measure");
        Array.ForEach(_disks, disk => disk.Limit(0));
        await WaitForIdleDisks(cancelled);
        var written = _disks.Select((disk, member) => disk.Writes.Since(before[member])).ToList();
        var mean = new DiskWrites((long)written.Average(disk => disk.Operations), (long)written.Average(disk => disk.Bytes));
        var cells = JsonSerializer.Deserialize<DiskRun>(output[^1], JsonSerializerOptions.Web)!.ToCells(row, store.Name, mean);
        _table.Add(cells);
        Console.WriteLine(string.Join(" | ", cells));
        await Do("undo");

        async Task<IReadOnlyList<string>> Do(string phase)
        {
            var step = new
            {
                Phase = phase,
                Row = row.Word,
                row.Seconds,
                store.Members,
                store.IsMongo,
                plan.Documents,
                plan.Indexes,
                plan.HasRandomIds,
                Run = run,
                ExpiresAt = expiresAt,
            };
            await using var program = new ChildProcess(_node, [Script, JsonSerializer.Serialize(step, JsonSerializerOptions.Web)]);
            var exitCode = await program.WaitForExit(StepLimit).WaitAsync(cancelled);
            return exitCode == 0 ? program.Output : throw new Refusal($"'{row.Word}' has failed:\n{string.Join('\n', program.Output)}");
        }
    }

    private void Limit(int leader)
    {
        int? slow = plan.Slow switch
        {
            SlowMember.Leader => leader,
            SlowMember.Follower => (leader + 1) % Testbed.Members,
            _ => null,
        };
        for (var member = 0; member < _disks.Length; member++)
        {
            _disks[member].Limit(member == slow ? 1.0 / 3 : 1);
        }
    }

    private async Task WaitForIdleDisks(CancellationToken cancelled)
    {
        DiskWrites[] before;
        do
        {
            before = Array.ConvertAll(_disks, disk => disk.Writes);
            await Task.Delay(TimeSpan.FromSeconds(1), cancelled);
            await Task.WhenAll(_disks.Select(disk => disk.Flush()));
        }
        while (_disks.Where((disk, member) => disk.Writes.Since(before[member]).Bytes >= IdleBytes).Any());
    }

    private string[] FoldersOf(string store) => [.. _disks.Select(disk => Path.Combine(disk.Folder, store))];

    private string LogFolder(string store) => Directory.CreateDirectory(Path.Combine(plan.Folder, "disk-logs", store)).FullName;

    private sealed record Contestant(string Name, string[] Members, Func<Task<int>> FindLeader)
    {
        public bool IsMongo { get; init; }
    }
}
