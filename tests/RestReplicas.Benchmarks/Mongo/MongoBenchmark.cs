namespace RestReplicas.Benchmarks.Mongo;

/// <param name="Rounds">The rounds that count.</param>
/// <param name="Milliseconds">The time of each side in each round.</param>
internal sealed record MongoPlan(int Documents, int Rounds, int Milliseconds, IReadOnlyList<MongoRow> Rows, string Folder)
{
    /// <summary>The RestReplicas.dll of a build that runs beside this one; null for none.</summary>
    public string? OtherBuild { get; init; }

    /// <summary>That build's node.js, for the rows of the group "tasks"; null to use this build's client.</summary>
    public string? OtherClient { get; init; }

    /// <summary>The number of nodes of each store.</summary>
    public required int Nodes { get; init; }
}

/// <summary>Starts the clusters, and runs main.mjs, which measures them in turn.</summary>
internal sealed class MongoBenchmark(MongoPlan plan)
{
    private static readonly string Script = Path.Combine(Programs.Repository, "tests", "RestReplicas.Benchmarks", "Mongo", "main.mjs");
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A generous upper bound for the time to load the documents.</summary>
    private static readonly TimeSpan SpareTime = TimeSpan.FromMinutes(30);

    /// <summary>The time limit for one round of a row with whole answers, including the reloading of deleted orders.</summary>
    private static readonly TimeSpan WholeRoundLimit = TimeSpan.FromMinutes(3);

    /// <summary>The time in which MongoDB makes a checkpoint, and an idle node of RestReplicas begins to give back its WAL.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(65);

    /// <summary>The disk use of one member after each round of the rows that need new stores, in megabytes.</summary>
    private readonly List<(double Ours, double Mongo)> _diskUse = [];

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        var node = Needed.NodeWithMongoDriver;
        var versions = $"Node.js {await FirstLine(node)}, MongoDB {(await FirstLine(Needed.Mongo)).Split(' ')[^1]}";
        var results = await Measure([.. plan.Rows.Where(row => !row.NeedsNewStores && !row.IsTask)], cancelled);
        results.AddRange(await Measure([.. plan.Rows.Where(row => row.IsTask)], cancelled));
        var steps = new List<MongoResult>();
        for (var round = 0; round < plan.Rounds; round++)
        {
            steps.AddRange(await Measure([.. plan.Rows.Where(row => row.NeedsNewStores)], cancelled));
        }

        results.AddRange(steps.GroupBy(step => step.Row, step => step.Rounds[0], (row, rounds) => new MongoResult(row, [.. rounds])));

        var method = string.Create(
            CultureInfo.InvariantCulture,
            $"Calls a second; for loading, and where a row says so, documents. {plan.Documents:N0} orders, medians of {plan.Rounds} rounds "
            + $"of {plan.Milliseconds} ms, of 5,000 calls for workers, or of one call for whole answers.");
        var text = $"{method} Nodes of each store: {plan.Nodes}. {versions}. {machine}\n\n{MongoTable.Of(results)}\n{DescribeDiskUse()}";
        var file = Path.Combine(plan.Folder, "mongodb.md");
        await File.WriteAllTextAsync(file, text, cancelled);
        Console.WriteLine($"\n{text}\nWritten to {file}.");
    }

    private static async Task<string> FirstLine(string program) => (await Cli.Output([program, "--version"])).Split('\n')[0];

    private static IEnumerable<string> AddressesOf(Ours cluster) => cluster.Urls.Select(url => url.GetLeftPart(UriPartial.Authority));

    private static string[] ToolBeside(string program) =>
        [Programs.DotNet, Path.Combine(Path.GetDirectoryName(program)!, "RestReplicas.Local.dll")];

    /// <summary>Measures rows on new stores.</summary>
    private async Task<List<MongoResult>> Measure(List<MongoRow> rows, CancellationToken cancelled)
    {
        if (rows is [])
        {
            return [];
        }

        if (rows[0].IsTask)
        {
            Needed.MongoTools();
        }

        await using var ours = new Ours(new Loopback(), LogFolder("restreplicas")) { Members = plan.Nodes };
        await using var mongo = new MongoMembers(LogFolder("mongodb"), members: plan.Nodes);
        await ours.Begin(cancelled);
        await mongo.Begin(cancelled);
        await using var other = CreateOtherBuild();
        if (other is not null)
        {
            await other.Begin(cancelled);
        }

        var argument = new
        {
            Nodes = AddressesOf(ours),
            Tool = ToolBeside(Programs.Local),
            OtherNodes = other is null ? null : AddressesOf(other),
            OtherTool = ToolBeside(plan.OtherBuild ?? Programs.Local),
            OtherClient = plan.OtherClient is null ? null : new Uri(plan.OtherClient),
            MongoHosts = mongo.Hosts,
            plan.Documents,
            plan.Rounds,
            plan.Milliseconds,
            Rows = rows,
        };
        Console.WriteLine($"Preparing the stores, with {plan.Documents:N0} orders for the rows that need them");
        var json = JsonSerializer.Serialize(argument, JsonSerializerOptions.Web);
        await using var program = new ChildProcess(Needed.NodeWithMongoDriver, [Script, json]);
        var results = await Follow(program, rows, cancelled);
        if (rows[0].NeedsNewStores)
        {
            await MeasureDiskUse(ours, mongo, cancelled);
        }

        return results;
    }

    /// <summary>Measures idle stores, because a busy node keeps a long WAL, which it gives back later.</summary>
    private async Task MeasureDiskUse(Ours ours, MongoMembers mongo, CancellationToken cancelled)
    {
        Console.WriteLine("Waiting until the stores are idle, to measure their disk use");
        await Task.Delay(IdleTime, cancelled);
        await Eventually.Holds(() => ours.WalMegabytes(0) < 10, () => "the node has given back its WAL", SpareTime).WaitAsync(cancelled);
        _diskUse.Add((ours.DiskMegabytes(0), mongo.DiskMegabytes));
    }

    private string DescribeDiskUse()
    {
        if (_diskUse is [])
        {
            return "";
        }

        var ours = Comparing.RowResult.Median(_diskUse.ConvertAll(use => use.Ours));
        var mongo = Comparing.RowResult.Median(_diskUse.ConvertAll(use => use.Mongo));
        return string.Create(CultureInfo.InvariantCulture, $"\nDisk use of an idle member: {ours:N0} MB; MongoDB {mongo:N0} MB.\n");
    }

    private Ours? CreateOtherBuild() => plan.OtherBuild is { } program
        ? new Ours(new Loopback(), LogFolder("other-build")) { Program = program, Members = plan.Nodes }
        : null;

    private string LogFolder(string store) => Directory.CreateDirectory(Path.Combine(plan.Folder, "mongodb-logs", store)).FullName;

    /// <summary>Prints each row when the program has measured it, and returns all of them.</summary>
    private async Task<List<MongoResult>> Follow(ChildProcess program, List<MongoRow> rows, CancellationToken cancelled)
    {
        var sides = Enum.GetValues<MongoSide>().Length;
        var roundMilliseconds = rows.Sum(row => row.IsEveryday ? sides * plan.Milliseconds : WholeRoundLimit.TotalMilliseconds);
        var limit = SpareTime + TimeSpan.FromMilliseconds((plan.Rounds + 1) * roundMilliseconds);
        var exit = program.WaitForExit(limit);
        var results = new List<MongoResult>();
        bool hasEnded;
        do
        {
            hasEnded = await Task.WhenAny(exit, Task.Delay(PollInterval, cancelled)) == exit;
            cancelled.ThrowIfCancellationRequested();
            foreach (var line in program.Output.Where(line => line.StartsWith("{\"word\"", StringComparison.Ordinal)).Skip(results.Count))
            {
                var rounds = JsonElement.Parse(line).GetProperty("rounds").Deserialize<double[][]>()!;
                results.Add(new MongoResult(rows[results.Count], rounds));
                Console.WriteLine(MongoTable.Progress(results[^1]));
            }
        }
        while (!hasEnded);

        return await exit == 0 ? results : throw new Refusal($"The program has failed:\n{string.Join('\n', program.Output)}");
    }
}
