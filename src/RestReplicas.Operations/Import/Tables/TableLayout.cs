using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>The separator of a table, its column names, and where its records begin.</summary>
/// <param name="Names">The names of the columns; an empty text for a column without a name.</param>
/// <param name="HeaderLine">The line with the names; 0 if there is none.</param>
/// <param name="LastAbove">The last line above the records.</param>
internal sealed record TableLayout(char Separator, IReadOnlyList<string> Names, long HeaderLine, long LastAbove)
{
    private const int SampleRows = 200;

    /// <summary>Whether <c>export</c> wrote the table.</summary>
    public bool IsExport => Names is [ExportedCell.IdColumn, ..];

    /// <summary>False if a spreadsheet of a country with decimal commas may have saved an export again.</summary>
    public bool HasOwnValues { get; private init; }

    /// <exception cref="UserErrorException">There seems to be no header, or each of two lines may be the header.</exception>
    public static TableLayout Recognise(InputFile file, InputOptions options)
    {
        using var table = new TableRows(file, options.Separator);
        var separator = table.Separator;
        var rows = new List<SampleRow>();
        while (rows.Count < SampleRows && table.Read())
        {
            if (options.Skip?.Contains(table.Line) != true)
            {
                var cells = Enumerable.Range(0, table.Filled).Select(table.Text).ToList();
                var row = new SampleRow(table.Line, cells);
                rows.Add(table.IsSheet ? row : row with { Width = table.Count, Text = Encoding.UTF8.GetString(table.Raw) });
            }
        }

        var header = ChooseHeader(rows, options, separator);
        var above = rows.SkipWhile(r => r.Line <= header.Line).TakeWhile(r => IsAbove(r, header, options)).LastOrDefault();
        return new(separator, header.Cells, header.Line, (above ?? header).Line)
        {
            HasOwnValues = separator == ',' && options.Decimal != NumberReader.Comma,
        };
    }

    /// <summary>Returns the header that the options name, or else the one that is found in the rows.</summary>
    private static SampleRow ChooseHeader(List<SampleRow> rows, InputOptions options, char separator)
    {
        if (options.Columns is { } names)
        {
            return new SampleRow(options.Header ?? 0, names);
        }

        if (options.Header is { } line)
        {
            return rows.Find(r => r.Line == line)
                ?? throw new UserErrorException($"--header {line}: there is no such line among the first ones, or it is empty.");
        }

        var header = FindHeader(rows, separator) ?? throw new UserErrorException("it contains nothing but empty lines.");
        if (!header.IsExportHeader && header.Cells.FirstOrDefault(SampleRow.IsValue) is { } value)
        {
            var letters = string.Join(',', header.Cells.Select((_, i) => (char)('a' + Math.Min(i, 25))));
            throw new UserErrorException(
                $"line {header.Line} should have the names of the columns, but '{Printable.Of(value)}' is a value.\n"
                + $"  --columns {letters}  names the columns of a file without a header\n"
                + $"  --header {header.Line}  uses that line as the header");
        }

        return header;
    }

    /// <summary>
    /// Whether a row precedes the records: a line of dashes, as databases draw under the header, or a title with far fewer cells than
    /// --columns names.
    /// </summary>
    private static bool IsAbove(SampleRow row, SampleRow header, InputOptions options)
    {
        if (!header.IsExportHeader && row.Cells.All(cell => cell.Length == 0 || IsDashes(cell)))
        {
            return true;
        }

        if (options.Columns is not { Count: > 1 } names || options.AllowShortLines)
        {
            return false;
        }

        var isShort = row.IsTorn || row.Cells.Count * 2 < names.Count;
        return isShort && !row.HasValue;
    }

    private static bool IsDashes(string cell) => cell.TrimStart(':').StartsWith('-') && cell.AsSpan().IndexOfAnyExcept("-+:") < 0;

    /// <summary>Finds the row with the column names: the first one with as many cells as most rows. Rows above it are titles.</summary>
    private static SampleRow? FindHeader(List<SampleRow> rows, char separator)
    {
        if (rows is [{ IsExportHeader: true } first, ..])
        {
            return first;
        }

        var usual = rows.GroupBy(r => r.Cells.Count).OrderByDescending(g => g.Count()).ThenByDescending(g => g.Key).FirstOrDefault()?.Key;
        if (rows.SkipWhile(r => r.Cells.Count < usual).ToList() is not [var header, .. var below])
        {
            return null;
        }

        new TitleCheck(rows, header, separator).Run();

        // A row with gaps may have the names of column groups, each above the group's first column. Then the next row is the header.
        var hasGaps = header.Cells.Skip(1).Contains("");
        if (!hasGaps || below is not [var next, .. var rest])
        {
            return header;
        }

        if (next.Cells.Count < header.Cells.Count || next.Cells.Any(c => c.Length == 0 || SampleRow.IsValue(c)))
        {
            return header;
        }

        if (rest.Exists(r => r.HasValue))
        {
            return next;
        }

        throw new UserErrorException(
            $"a column has no name in line {header.Line}. Does line {next.Line} ({next.Beginning}) have the names?\n"
            + $"  --header {next.Line}  it does\n"
            + $"  --header {header.Line}  it is a record");
    }
}
