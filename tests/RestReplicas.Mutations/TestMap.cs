namespace RestReplicas.Mutations;

/// <summary>A test, or all rows of a theory.</summary>
/// <param name="Fixture">How long its class takes before, once for all tests that run.</param>
internal sealed record Test(string Project, string Class, string Id, int Milliseconds, int Fixture, int[] Reached);

/// <summary>Finds out which tests reach which mutants, and how long they take.</summary>
internal static class TestMap
{
    /// <summary>What a class has not finished by then is too slow for a campaign.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private const string Service = "RestReplicas.Tests";
    private const string Cluster = "RestReplicas.Cluster.Tests";
    private const string Clients = "RestReplicas.Clients.Tests";
    private const string CommandLine = "RestReplicas.CommandLine.Tests";

    private static readonly string[] Processes = [Cluster, Clients, CommandLine];

    /// <summary>Of the tests with processes, those of what the client and the tool do themselves, and of what nodes do when something fails.</summary>
    private static readonly string[] Quick =
        [".DotNet.", ".FailoverTests", ".Import.", ".Export.", ".Verification.", ".Faults.", ".TraceTests", ".ShutdownTests"];

    /// <returns>The test projects for a folder.</returns>
    public static string[] ProjectsOf(string folder) => folder.Split('/') switch
    {
        [_, "RestReplicas.Protocol", ..] => ["RestReplicas.Protocol.Tests"],
        [_, "RestReplicas.Client", ..] => [Clients, CommandLine],
        [_, "RestReplicas.Local" or "RestReplicas.Operations", ..] => [CommandLine, Cluster],
        _ => [Service, .. Processes],
    };

    /// <param name="projects">The test projects to run.</param>
    public static async Task<IReadOnlyList<Test>> Make(IEnumerable<string> projects, MutatedBuild build, int processes)
    {
        if (File.Exists(build.MapFile))
        {
            return JsonSerializer.Deserialize<List<Test>>(await File.ReadAllTextAsync(build.MapFile))!;
        }

        var tests = new ConcurrentBag<Test>();
        foreach (var project in projects)
        {
            using var first = new TestProcess(project, build.Highest);
            var names = (await first.Ask("list", Limit)).Lines.Single().Split(',').Where(name => !Processes.Contains(project) || Quick.Any(name.Contains));
            var classes = new ConcurrentQueue<string>(names);
            Console.WriteLine($"Running {classes.Count} classes of {project}, to see what they reach");
            await Task.WhenAll(Enumerable.Range(0, processes).Select(_ => Map(project, build.Highest, classes, tests)));
        }

        await File.WriteAllTextAsync(build.MapFile, JsonSerializer.Serialize(tests));
        return [.. tests];
    }

    private static async Task Map(string project, int mutants, ConcurrentQueue<string> classes, ConcurrentBag<Test> tests)
    {
        using var process = new TestProcess(project, mutants);
        while (classes.TryDequeue(out var name))
        {
            Console.Write(Console.IsOutputRedirected ? "" : $"\r{classes.Count} left ");
            foreach (var words in (await process.Ask($"map {name}", Limit)).Lines.Select(line => line.Split(' ')))
            {
                if (words is [var id, "passed", var took, var fixture, var reached])
                {
                    var ids = reached.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Number);
                    tests.Add(new(project, name, id, Number(took), Number(fixture), [.. ids]));
                }
            }
        }

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }
}
