using SpreadCheetah;
using SpreadCheetah.Worksheets;

namespace RestReplicas.Operations.Export;

/// <summary>Writes an Excel workbook with one sheet, row by row.</summary>
internal static partial class WorkbookWriter
{
    /// <param name="rows">Numbers, booleans and texts; an empty text is an empty cell.</param>
    public static async Task Write(Stream output, IEnumerable<object[]> rows)
    {
        await using var workbook = await Spreadsheet.CreateNewAsync(output, new() { DocumentProperties = null });
        await workbook.StartWorksheetAsync("Sheet1", new WorksheetOptions { FrozenRows = 1 });
        foreach (var row in rows)
        {
            var filled = Array.FindLastIndex(row, value => value is not "") + 1;
            await workbook.AddRowAsync(Array.ConvertAll(row[..filled], CellOf));
        }

        await workbook.FinishAsync();
    }

    private static DataCell CellOf(object value) => value switch
    {
        "" => default,
        string text => new(Code().Replace(text, "_x005F_")),
        bool isTrue => new(isTrue),
        _ => new((double)value),
    };

    /// <summary>Matches the beginning of a text like <c>_x000D_</c>, which readers take for a character. The library leaves it.</summary>
    [GeneratedRegex("_(?=x[0-9A-Fa-f]{4}_)")]
    private static partial Regex Code();
}
