using System.IO.Compression;
using System.Security;

namespace RestReplicas.Operations.Export;

/// <summary>Writes an Excel workbook with one sheet, row by row. It has only what programs need to open it, and no styles.</summary>
internal static partial class WorkbookWriter
{
    private const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
    private const string Relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    private const string Package = "http://schemas.openxmlformats.org/package/2006";
    private const string Type = "application/vnd.openxmlformats-";

    private const string ContentTypes =
        $"""<Types xmlns="{Package}/content-types">"""
        + $"""<Default Extension="rels" ContentType="{Type}package.relationships+xml"/>"""
        + $"""<Default Extension="xml" ContentType="{Type}officedocument.spreadsheetml.worksheet+xml"/>"""
        + $"""<Override PartName="/xl/workbook.xml" ContentType="{Type}officedocument.spreadsheetml.sheet.main+xml"/>"""
        + "</Types>";

    private const string Workbook =
        $"""<workbook xmlns="{Main}" xmlns:r="{Relations}">"""
        + "<bookViews><workbookView/></bookViews>"
        + """<sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets>"""
        + "</workbook>";

    private const string SheetStart =
        $"""<worksheet xmlns="{Main}">"""
        + """<sheetViews><sheetView workbookViewId="0">"""
        + """<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/>"""
        + "</sheetView></sheetViews>"
        + "<sheetData>";

    private const string SheetEnd = "</sheetData></worksheet>";

    /// <param name="rows">Numbers, booleans and texts; an empty text makes no cell.</param>
    public static void Write(Stream output, IEnumerable<object[]> rows)
    {
        using var zip = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true);
        Add(zip, "[Content_Types].xml", ContentTypes);
        Add(zip, "_rels/.rels", Relationship("officeDocument", "xl/workbook.xml"));
        Add(zip, "xl/_rels/workbook.xml.rels", Relationship("worksheet", "worksheets/sheet1.xml"));
        Add(zip, "xl/workbook.xml", Workbook);
        Add(zip, "xl/worksheets/sheet1.xml", rows.Select((cells, i) => Row(i + 1, cells)).Prepend(SheetStart).Append(SheetEnd));
    }

    private static void Add(ZipArchive zip, string part, params IEnumerable<string> xml)
    {
        using var text = new StreamWriter(zip.CreateEntry(part, CompressionLevel.Fastest).Open());
        text.Write("""<?xml version="1.0" encoding="UTF-8" standalone="yes"?>""");
        foreach (var piece in xml)
        {
            text.Write(piece);
        }
    }

    private static string Relationship(string type, string target) =>
        $"""<Relationships xmlns="{Package}/relationships">"""
        + $"""<Relationship Id="rId1" Type="{Relations}/{type}" Target="{target}"/>"""
        + "</Relationships>";

    private static string Row(int number, object[] values)
    {
        var cells = values.Select((value, column) => value is "" ? "" : Cell($"{NameOf(column + 1)}{number}", value));
        return $"<row>{string.Concat(cells)}</row>";
    }

    private static string Cell(string place, object value) => value switch
    {
        string text => $"""<c r="{place}" t="inlineStr"><is><t>{SecurityElement.Escape(Code().Replace(text, "_x005F_"))}</t></is></c>""",
        bool isTrue => $"""<c r="{place}" t="b"><v>{(isTrue ? 1 : 0)}</v></c>""",
        _ => $"""<c r="{place}"><v>{value}</v></c>""",
    };

    /// <summary>Returns the name of a column: A, B, … Z, AA, AB, …</summary>
    private static string NameOf(int column) => (column > 26 ? NameOf((column - 1) / 26) : "") + (char)('A' + ((column - 1) % 26));

    /// <summary>Matches the beginning of a text like <c>_x000D_</c>, which workbooks use as an escaped character.</summary>
    [GeneratedRegex("_(?=x[0-9A-Fa-f]{4}_)")]
    private static partial Regex Code();
}
