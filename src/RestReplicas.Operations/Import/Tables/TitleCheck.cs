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
            throw Ask(shorter, $"--columns {ShellWord.Of(Printable.Of(string.Join(',', Complete(shorter))))}  it does, but lacks a name");
        }

        if (MayBeList())
        {
            throw Ask(_above[0], "--separator tab  it does, and the table has one column");
        }
    }

    private bool MayBeShortHeader(SampleRow row) => !row.HasValue && row.Cells.Count(cell => cell.Length > 0) * 2 > header.Cells.Count;

    /// <summary>R leaves out the name of the first column. A line that ends with separators lacks the last names.</summary>
    private IEnumerable<string> Complete(SampleRow shorter)
    {
        var names = Enumerable.Range(1, header.Cells.Count).Select(number => $"column{number}").ToList();
        var missing = names.Count - shorter.Cells.Count;
        return shorter.Width < names.Count ? names.Take(missing).Concat(shorter.Cells) : shorter.Cells.Concat(names.TakeLast(missing));
    }

    /// <summary>Whether the file may be a list of texts with commas, such as <c>Smith, John</c>. Numbers or dates show a table.</summary>
    private bool MayBeList()
    {
        var hasValues = _below.Count(row => row.HasValue) * 2 > _below.Count;
        if (hasValues || separator == '\t' || !_above.TrueForAll(row => row.IsTorn))
        {
            return false;
        }

        var isOneWord = !_above[0].Cells[0].Contains(' ', StringComparison.Ordinal);
        return isOneWord || header.Text.Contains($"{separator} ", StringComparison.Ordinal) || _below.Exists(row => row.IsTorn);
    }

    private UserErrorException Ask(SampleRow row, string answer) => new(
        $"line {row.Line} ({row.Beginning}) has fewer cells than line {header.Line} ({header.Beginning}). "
        + "Does it have the names of the columns?\n"
        + $"  --header {row.Line} {answer}\n"
        + $"  --header {header.Line}  no, it is a title, and line {header.Line} has the names");
}
