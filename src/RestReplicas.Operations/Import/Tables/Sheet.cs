using System.Xml;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>A cell of a workbook that is not empty.</summary>
/// <param name="Column">The number of the column, from 1.</param>
/// <param name="Kind">Null for text that may also be a number or a date, because some programs write these as text.</param>
internal readonly record struct SheetCell(int Column, ColumnKind? Kind, string Text);

/// <summary>Reads the rows of a sheet in order, with their properties.</summary>
/// <remarks>
/// ExcelDataReader 3.9 cannot replace this reader, because it does not tell a formula from a value. XlsxWriter, which pandas uses, stores 0
/// as the result of each formula, and leaves the calculation to a spreadsheet. The library returns that 0 like a typed one.
/// </remarks>
internal sealed class Sheet(WorkbookParts workbook, string part)
{
    /// <summary>Stands for the value of a formula that no program has calculated yet.</summary>
    public static ReadOnlySpan<byte> NotCalculated => "="u8;

    private const int MaxColumns = 16_384;

    /// <summary>
    /// The last row of each merged region with several rows, by the region's first cell. A sheet lists its regions after all rows, so only
    /// the second reading can use them.
    /// </summary>
    private readonly Dictionary<(long Row, int Column), long> _merged = [];

    private bool _hasPlaceholders;

    /// <summary>
    /// Whether any formula in the sheet has a calculated value. If so, a zero in another formula's cell is a result too, not a placeholder.
    /// </summary>
    private bool _isCalculated;

    public bool HasMergedRows => _merged.Count > 0;

    /// <summary>Whether the sheet must be read again, because something at its end concerns earlier rows.</summary>
    public bool NeedsSecondReading => HasMergedRows || (_hasPlaceholders && _isCalculated);

    public HashSet<int> HiddenColumns { get; } = [];

    /// <summary>The number of hidden rows that are not empty.</summary>
    public long HiddenRows { get; private set; }

    /// <summary>Returns the rows that are not empty. Each is valid until the next one is read.</summary>
    public IEnumerable<(long Number, IReadOnlyList<SheetCell> Cells)> Read()
    {
        using var xml = workbook.Open(part);
        var row = 0L;
        var column = 0;
        var isHidden = false;
        var cells = new List<SheetCell>();
        var open = new Dictionary<int, (long Last, SheetCell Cell)>();
        HiddenRows = 0;
        while (xml.Read())
        {
            switch (xml.NodeType, xml.LocalName)
            {
                case (XmlNodeType.Element, "col") when WorkbookParts.IsTrue(xml.GetAttribute("hidden")):
                    AddHiddenColumns(xml);
                    break;
                case (XmlNodeType.Element, "row"):
                    row = ReadRowNumber(xml, row);
                    column = 0;
                    isHidden = WorkbookParts.IsTrue(xml.GetAttribute("hidden"));
                    cells.Clear();
                    break;
                case (XmlNodeType.Element, "c"):
                    column = ReadColumnNumber(xml, row, column);
                    var (kind, text) = ReadCell(xml);
                    if (!string.IsNullOrWhiteSpace(text))
                    {
                        cells.Add(new(column, kind, text));
                    }

                    break;
                case (XmlNodeType.EndElement, "row") when cells.Count > 0:
                    HiddenRows += isHidden ? 1 : 0;
                    Fill(row, cells, open);
                    yield return (row, cells);
                    break;
                case (XmlNodeType.Element, "mergeCell"):
                    AddMergedRegion(xml);
                    break;
            }
        }
    }

    /// <summary>Returns the row and the column of a cell such as <c>AB12</c>.</summary>
    public static (long Row, int Column) Place(string name)
    {
        var letters = name.AsSpan().IndexOfAnyInRange('0', '9');
        var row = long.Parse(name.AsSpan(letters), CultureInfo.InvariantCulture);
        var column = name[..letters].Aggregate(0, (number, letter) => (number * 26) + letter - 'A' + 1);
        return (row, column);
    }

    private static long Number(XmlReader xml, string attribute, long otherwise) =>
        long.TryParse(xml.GetAttribute(attribute), CultureInfo.InvariantCulture, out var number) ? number : otherwise;

    private static long ReadRowNumber(XmlReader xml, long previous)
    {
        var row = Number(xml, "r", previous + 1);
        return row > previous ? row : throw new InvalidDataException($"row {row} comes after row {previous}");
    }

    private static int ReadColumnNumber(XmlReader xml, long row, int previous)
    {
        var column = xml.GetAttribute("r") is { } place ? Place(place).Column : previous + 1;
        if (column <= previous || column > MaxColumns)
        {
            throw new InvalidDataException($"the cells of row {row} are out of order");
        }

        return column;
    }

    /// <summary>Reads a date that is stored in ISO 8601 instead of as a number; null if the value is none, or has an offset.</summary>
    private static DateTime? ReadIsoDate(string value) =>
        value.Contains('-', StringComparison.Ordinal)
        && DateTime.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind, out var date)
        && date.Kind != DateTimeKind.Local
            ? date
            : null;

    private void AddHiddenColumns(XmlReader xml)
    {
        var first = (int)Number(xml, "min", 1);
        var last = (int)Number(xml, "max", MaxColumns);
        HiddenColumns.UnionWith(Enumerable.Range(first, Math.Clamp(last - first + 1, 0, MaxColumns)));
    }

    private void AddMergedRegion(XmlReader xml)
    {
        if (xml.GetAttribute("ref")?.Split(':') is [var start, var end] && Place(end).Row > Place(start).Row)
        {
            _merged[Place(start)] = Place(end).Row;
        }
    }

    /// <summary>Copies the value of a merged region into each of its rows that has other cells.</summary>
    private void Fill(long row, List<SheetCell> cells, Dictionary<int, (long Last, SheetCell Cell)> open)
    {
        foreach (var cell in cells.Where(c => _merged.ContainsKey((row, c.Column))))
        {
            open[cell.Column] = (_merged[(row, cell.Column)], cell);
        }

        cells.AddRange(open.Values.Where(o => o.Last >= row && !cells.Exists(c => c.Column == o.Cell.Column)).Select(o => o.Cell).ToList());
        cells.Sort((a, b) => a.Column - b.Column);
    }

    private (ColumnKind? Kind, string Text) ReadCell(XmlReader xml)
    {
        var type = xml.GetAttribute("t");
        var meaning = workbook.Formats.ElementAtOrDefault((int)Number(xml, "s", 0));
        var (value, hasFormula) = WorkbookParts.ReadText(xml);
        ColumnKind? text = meaning == NumberMeaning.Text ? ColumnKind.Text : null;
        var isPlaceholder = hasFormula && (value == "0.0" || (value is "0" or "" && workbook.IsCalculatedWhenOpened));
        _hasPlaceholders |= isPlaceholder;
        _isCalculated |= hasFormula && !isPlaceholder && value.Length > 0;
        if ((isPlaceholder && !_isCalculated) || (hasFormula && value.Length == 0 && type is null or "n"))
        {
            return (ColumnKind.Number, Encoding.UTF8.GetString(NotCalculated));
        }

        return type switch
        {
            "s" when value.Length > 0 => (text, workbook.Text(value)),
            "str" or "inlineStr" => (text, value),
            "b" => (ColumnKind.Boolean, WorkbookParts.IsTrue(value) ? "true" : "false"),
            "e" => default, // an error has no value
            _ when value.Length == 0 => default,
            "d" when ReadIsoDate(value) is { } date => (ColumnKind.Date, CellFormat.Write(date)),
            _ when double.TryParse(value, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) =>
                CellFormat.Read(value, number, meaning, workbook.Is1904),
            _ => (null, value),
        };
    }
}
