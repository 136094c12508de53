namespace RestReplicas.CommandLine;

/// <summary>Prints aligned columns, with one line for each row however wide it is, so that scripts can read them.</summary>
internal static class TextTable
{
    public static void Print(string[] header, IEnumerable<string?[]> rows)
    {
        var lines = rows.Select(row => Array.ConvertAll(row, cell => Printable.Of(cell ?? "-"))).Prepend(header).ToList();
        var widths = header.Select((_, column) => lines.Max(line => line[column].Length)).ToList();
        foreach (var line in lines)
        {
            Console.WriteLine(string.Join("  ", line.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
        }
    }
}
