using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Tells the user how a table is read: its form, the kind of each column with an example, and what its sheet hides.</summary>
/// <param name="sheet">The workbook's sheet that the table comes from; null for other files.</param>
internal sealed class TableDescription(IReadOnlyList<ColumnSurvey> surveys, TableLayout layout, InputOptions options, Sheet? sheet)
{
    private const int MaxDescribed = 40;
    private const int MaxNameWidth = 30;

    /// <param name="lines">The number of lines with data.</param>
    /// <param name="shortLines">The number of those lines that end before the last column.</param>
    public string Write(IReadOnlyList<Column> columns, long lines, long shortLines)
    {
        var shortened = shortLines > 0 && sheet is null ? $", {shortLines} of them without the last cells" : "";
        string[] description =
        [
            $"{DescribeForm()}, {DescribeNames()}, {lines} lines of data{shortened}",
            .. DescribeColumns(columns),
            .. DescribeSheet(),
            .. surveys.Select(s => Lookalikes.Warning(s.Name)).OfType<string>(),
        ];
        return string.Join('\n', description);
    }

    private static string DescribeColumn(ColumnSurvey survey, Column column, int width)
    {
        var name = Printable.Of(survey.Name).PadRight(width);
        var kind = survey.Count == 0 ? "(empty)" : column.KindName ?? survey.Likeliest.ToString().ToLowerInvariant();
        var candidates = survey.Candidates.Append(survey.Missing).Where(c => c.Count > 0);
        var example = candidates.OrderBy(c => c.Kind != column.Kind).FirstOrDefault()?.Example.Text ?? "";
        var read = column.Convert(Encoding.UTF8.GetBytes(example));
        var conversion = read == example || read is null ? "" : $" → {read}";
        return $"  {name}  {kind,-7}  {Printable.Of(example)}{conversion}{column.Note}";
    }

    private string DescribeForm()
    {
        if (sheet is not null)
        {
            return "a sheet";
        }

        if (surveys.Count == 1)
        {
            return "a table with one column (if it has more, name their separator with --separator)";
        }

        var separator = layout.Separator == '\t' ? "tabs" : $"'{layout.Separator}'";
        return $"a table, separated by {separator}";
    }

    private string DescribeNames()
    {
        if (layout.IsExport)
        {
            return "written by 'export'";
        }

        if (options.Columns is null)
        {
            return $"names in line {layout.HeaderLine}";
        }

        return "names from --columns" + (layout.LastAbove > 0 ? $", without the lines up to {layout.LastAbove}" : "");
    }

    private IEnumerable<string> DescribeColumns(IReadOnlyList<Column> columns)
    {
        var width = Math.Min(surveys.Max(s => s.Name.Length), MaxNameWidth);
        var named = surveys.Zip(columns).Where(c => c.First.Name.Length > 0 && !layout.IsExport).ToList();
        var described = named.Where((c, i) => i < MaxDescribed || c.Second.Note.Length > 0).ToList();
        foreach (var (survey, column) in described)
        {
            yield return DescribeColumn(survey, column, width);
        }

        if (named.Count > described.Count)
        {
            yield return $"  and {named.Count - described.Count} more columns";
        }
    }

    private IEnumerable<string> DescribeSheet()
    {
        if (sheet is null)
        {
            yield break;
        }

        if (sheet.HasMergedRows)
        {
            yield return "Where cells are merged, each of their rows gets the value.";
        }

        var hidden = surveys
            .Where((s, i) => s.Name.Length > 0 && sheet.HiddenColumns.Contains(i + 1))
            .Select(s => $"the column '{Printable.Of(s.Name)}'")
            .ToList();
        if (sheet.HiddenRows > 0)
        {
            hidden.Add(sheet.HiddenRows == 1 ? "1 row" : $"{sheet.HiddenRows:N0} rows");
        }

        if (hidden.Count > 0)
        {
            yield return $"Hidden in the workbook, but read like the rest: {string.Join(", ", hidden)}. "
                + "If they should not be stored, delete them in the workbook.";
        }
    }
}
