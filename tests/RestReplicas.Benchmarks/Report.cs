namespace RestReplicas.Benchmarks;

/// <summary>Figures, as they become known, and at the end as a table in a file.</summary>
/// <param name="name">Of the file.</param>
internal sealed class Report(string name)
{
    private readonly MarkdownTable _table = new(1, "what", "measured", "in detail");
    private readonly string _machine = Machine.InWords;

    public void Add(string what, double figure, string detail = "")
    {
        _table.Add(what, Text(figure), detail);
        Console.WriteLine($"{what}: {Text(figure)} {detail}");
    }

    public async Task Write(string folder, CancellationToken cancelled)
    {
        Directory.CreateDirectory(folder);
        var file = Path.Combine(folder, $"{name}.md");
        await File.WriteAllTextAsync(file, $"{_table}\n\n{_machine}\n", cancelled);
        Console.WriteLine($"\n{_table}\n\n{_machine}\n\nWritten to {file}.");
    }

    private static string Text(double number) => number.ToString("0.##", CultureInfo.InvariantCulture);
}
