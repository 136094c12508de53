using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>One of the first rows of a table, among which its header is searched.</summary>
/// <param name="Cells">The cells up to the last that is not empty.</param>
internal sealed record SampleRow(long Line, IReadOnlyList<string> Cells)
{
    /// <summary>The number of cells with the empty ones at the end. A workbook's row has all.</summary>
    public int Width { get; init; } = int.MaxValue;

    /// <summary>The line as the file has it.</summary>
    public string Text { get; init; } = "";

    /// <summary>Whether the line has no separator.</summary>
    public bool IsTorn => Width == 1;

    public bool IsExportHeader => Cells is [ExportedCell.IdColumn, ..];

    public bool HasValue => Cells.Any(IsValue);

    /// <summary>The first cells, for messages.</summary>
    public string Beginning => string.Join(", ", Cells.Take(3).Select(Printable.Of));

    /// <summary>Whether a text is a value, and so unlikely to be a column name. Years may be names.</summary>
    public static bool IsValue(string text)
    {
        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var mayBeYear = text.Length == 4 && text[0] is '1' or '2';
        return !mayBeYear && CellReader.ReadAny(Encoding.UTF8.GetBytes(text), json) is { Length: > 0, Unit: null };
    }
}
