using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>
/// Asks before the lines above a table are skipped as its title, if one of them may be the real header. Otherwise a record would become
/// the header, and the lines above it would vanish.
/// </summary>
/// <param name="header">The first row with as many cells as most rows.</param>
internal sealed class TitleCheck(IReadOnlyList<SampleRow> rows, SampleRow header, char separator)
{
    private readonly List<SampleRow> _above = [.. rows.Where(row => row.Line < header.Line && !row.Cells[0].StartsWith('#'))];
    private readonly List<SampleRow> _below = [.. rows.Where(row => row.Line > header.Line)];

    /// <exception cref="UserErrorException">A line above may have the names.</exception>
    public void Run()
    {
        var isSetApart = !rows.Any(row => row.Line == header.Line - 1);
        if (_above is [] || isSetApart)
        {
            return;
        }

        if (_above.Find(MayBeShortHeader) is { } shorter)
        {
            throw Ask(shorter, LacksName(shorter));
        }

        if (_above.TrueForAll(row => row.IsTorn) && MayHaveOneName())
        {
            string[] ofList = separator == '\t' ? [] : ["--separator tab  it does, and the table has one column"];
            throw Ask(_above[0], header.Cells.Count == 2 ? [.. ofList, LacksName(_above[0])] : ofList);
        }
    }

    private string LacksName(SampleRow row) =>
        $"--columns {ShellWord.Of(Printable.Of(string.Join(',', Complete(row))))}  it does, but lacks a name";

    private bool MayBeShortHeader(SampleRow row) => !row.HasValue && row.Cells.Count(cell => cell.Length > 0) * 2 > header.Cells.Count;

    /// <summary>R leaves out the name of the first column. A line that ends with separators lacks the last names.</summary>
    private IEnumerable<string> Complete(SampleRow shorter)
    {
        var names = Enumerable.Range(1, header.Cells.Count).Select(number => $"column{number}").ToList();
        var missing = names.Count - shorter.Cells.Count;
        return shorter.Width < names.Count ? names.Take(missing).Concat(shorter.Cells) : shorter.Cells.Concat(names.TakeLast(missing));
    }

    /// <summary>
    /// Whether the file may be a list of texts with commas, such as <c>Smith, John</c>, or R's table with one column. Words above numbers
    /// or dates are names of columns, unless one of them stands for a missing value.
    /// </summary>
    private bool MayHaveOneName()
    {
        var namesValues = _below.Count(row => row.HasValue) * 2 > _below.Count
            && !header.Cells.Any(cell => Column.NoValue.Contains(Encoding.UTF8.GetBytes(cell)));
        var isProse = header.Text.Contains($"{separator} ", StringComparison.Ordinal);
        var hasPlainLines = _below.Exists(row => row.IsTorn);
        if (header.Cells.Count > 2)
        {
            return !namesValues && separator != '\t' && (isProse || hasPlainLines);
        }

        var isHeading = _above is [{ Text: not ['"', ..] } only] && only.Cells[0].Contains(' ', StringComparison.Ordinal);
        return isProse || (!namesValues && (hasPlainLines || !isHeading));
    }

    private UserErrorException Ask(SampleRow row, params string[] answers) => new(
        $"line {row.Line} ({row.Beginning}) has fewer cells than line {header.Line} ({header.Beginning}). "
        + "Does it have the names of the columns?\n"
        + string.Concat(answers.Select(answer => $"  --header {row.Line} {answer}\n"))
        + $"  --header {header.Line}  no, it is a title, and line {header.Line} has the names");
}
