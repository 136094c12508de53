using System.Xml;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Converts a sheet of an Excel workbook to CSV, with marks that tell <see cref="TableRows"/> the types of cells.</summary>
internal static class Workbook
{
    /// <summary>The limit for empty cells in the CSV: a single value far from the table adds millions of them.</summary>
    private const long MaxEmptyCells = 100_000_000;

    /// <returns>The sheet, with the hidden and merged cells to report to the user.</returns>
    /// <exception cref="UserErrorException">The workbook cannot be read, is too large, or has several sheets or none.</exception>
    public static Sheet WriteTable(InputFile file, string? sheet, Stream table)
    {
        try
        {
            using var workbook = new WorkbookParts(file);
            var source = new Sheet(workbook, ChooseSheet(workbook, sheet));
            Write(source, table);
            if (source.NeedsSecondReading)
            {
                table.SetLength(0);
                Write(source, table);
            }

            return source;
        }
        catch (Exception error)
            when (error is XmlException or InvalidDataException or FormatException or OverflowException or ArgumentException)
        {
            throw new UserErrorException(
                $"it cannot be read as an Excel workbook: {error.Message.TrimEnd('.')}. "
                + "Open it in a spreadsheet and save it again, or save it as CSV.");
        }
    }

    /// <summary>Writes a line for each row, also for empty ones, so that line numbers equal row numbers.</summary>
    private static void Write(Sheet sheet, Stream table)
    {
        using var writer = new StreamWriter(table, bufferSize: 64 * 1024, leaveOpen: true) { NewLine = "\n" };
        var line = 1L;
        var empty = 0L;
        foreach (var (row, cells) in sheet.Read())
        {
            empty += row - line + cells[^1].Column - cells.Count;
            if (empty > MaxEmptyCells)
            {
                throw new UserErrorException(
                    $"it has more than {MaxEmptyCells:N0} empty cells. Delete the values that are far from the table, or save it as CSV.");
            }

            for (; line < row; line++)
            {
                writer.WriteLine(',');
            }

            var column = 1;
            foreach (var cell in cells)
            {
                writer.Write(new string(',', cell.Column - column));
                writer.Write(TableRows.Quote(cell.Kind, cell.Text));
                column = cell.Column;
            }

            writer.WriteLine();
            line++;
        }
    }

    private static string ChooseSheet(WorkbookParts workbook, string? stated)
    {
        if (stated is not null)
        {
            var names = string.Join(", ", workbook.Sheets.Select(s => $"'{Printable.Of(s.Name)}'"));
            return workbook.Sheets.FirstOrDefault(s => string.Equals(s.Name, stated, StringComparison.OrdinalIgnoreCase)).Part
                ?? throw new UserErrorException($"--sheet {stated}: there is no such sheet. It has: {names}.");
        }

        var filled = workbook.Sheets.Where(s => s.IsVisible && new Sheet(workbook, s.Part).Read().Any()).ToList();
        return filled switch
        {
            [var only] => only.Part,
            [] => throw new UserErrorException("none of its sheets has a table."),
            _ => throw new UserErrorException(
                "it has several sheets:" + string.Concat(filled.Select(s => $"\n  --sheet {ShellWord.Quoted(Printable.Of(s.Name))}"))),
        };
    }
}
