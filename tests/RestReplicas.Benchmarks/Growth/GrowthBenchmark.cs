namespace RestReplicas.Benchmarks.Growth;

/// <summary>Runs each feature's program against one node, and then against a new node with ten times the documents.</summary>
internal sealed class GrowthBenchmark(int documents, string folder)
{
    private static readonly TimeSpan FeatureLimit = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(20);

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        var small = await MeasureAll(documents, cancelled);
        var large = await MeasureAll(10 * documents, cancelled);
        var table = new MarkdownTable(2, "feature", "through", "seconds", "at ten times", "factor", "program's MB", "node's MB");
        foreach (var (usual, tenfold) in small.Zip(large))
        {
            table.Add(
                usual.Feature.Name,
                usual.Feature.Through,
                Text($"{usual.Seconds:0.00}"),
                Text($"{tenfold.Seconds:0.00}"),
                Text($"{tenfold.Seconds / usual.Seconds:0.0}"),
                Text($"{usual.ProgramMegabytes} → {tenfold.ProgramMegabytes}"),
                Text($"{usual.NodeMegabytes} → {tenfold.NodeMegabytes}"));
        }

        var text = Text($"{documents:N0} tickets, and ten times as many; one run. Times include the program's start. ")
            + $"MB: the most resident memory, without mapped files. {machine}\n\n{table}\n";
        var file = Path.Combine(folder, "growth.md");
        await File.WriteAllTextAsync(file, text, cancelled);
        Console.WriteLine($"\n{text}\nWritten to {file}.");
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static async Task<Measured> Measure(Feature feature, int node, string files, CancellationToken cancelled)
    {
        var watch = Stopwatch.StartNew();
        await using var program = new ChildProcess(feature.Words[0], feature.Words[1..], folder: files);
        var done = feature.DoneAt is { } line ? program.WaitForLine(line, FeatureLimit) : WaitForSuccess();
        var measured = new Measured(feature, Seconds: 0, ProgramMegabytes: 0, NodeMegabytes: 0);
        do
        {
            cancelled.ThrowIfCancellationRequested();
            measured = measured with
            {
                ProgramMegabytes = Math.Max(measured.ProgramMegabytes, MegabytesOf(program.Id)),
                NodeMegabytes = Math.Max(measured.NodeMegabytes, MegabytesOf(node)),
            };
        }
        while (await Task.WhenAny(done, Task.Delay(SampleInterval, cancelled)) != done);

        await done;
        return measured with { Seconds = watch.Elapsed.TotalSeconds };

        async Task WaitForSuccess()
        {
            if (await program.WaitForExit(FeatureLimit) != 0)
            {
                throw new Refusal($"'{feature.Name}' through {feature.Through} has failed:\n{string.Join('\n', program.Output)}");
            }
        }
    }

    /// <summary>Returns a process's resident memory without mapped files; 0 if it has ended.</summary>
    private static long MegabytesOf(int process)
    {
        try
        {
            var status = File.ReadLines(Text($"/proc/{process}/status"));
            var line = status.FirstOrDefault(line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
            return line is null ? 0 : long.Parse(line["RssAnon:".Length..^"kB".Length], CultureInfo.InvariantCulture) / 1024;
        }
        catch (IOException)
        {
            return 0;
        }
    }

    private async Task<List<Measured>> MeasureAll(int size, CancellationToken cancelled)
    {
        var logs = Directory.CreateDirectory(Path.Combine(folder, "growth-logs")).FullName;
        await using var store = new Ours(new Loopback(), logs) { Members = 1 };
        await store.Begin(cancelled);
        var files = Directory.CreateTempSubdirectory("restreplicas-bench-");
        try
        {
            var results = new List<Measured>();
            foreach (var feature in Feature.All(store.Urls[0].GetLeftPart(UriPartial.Authority), size))
            {
                results.Add(await Measure(feature, store.MemberProcesses[0], files.FullName, cancelled));
                Console.WriteLine(Text($"{size:N0}: {feature.Name} ({feature.Through}): {results[^1].Seconds:0.00} s"));
            }

            return results;
        }
        finally
        {
            files.Delete(recursive: true);
        }
    }

    private sealed record Measured(Feature Feature, double Seconds, long ProgramMegabytes, long NodeMegabytes);
}
