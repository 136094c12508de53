using System.IO.Compression;
using System.Xml;
using System.Xml.Linq;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>The parts that all sheets share. Programs use different folders, so each part is found by its relation to another.</summary>
internal sealed partial class WorkbookParts : IDisposable
{
    private const long MaxBytes = 4L << 30;

    /// <summary>The size limit of the shared texts. Other parts that are read into memory may have an eighth of this size.</summary>
    private const int MaxBytesInMemory = 512 << 20;

    /// <summary>The maximum ratio of a workbook's unpacked size to its packed size. Small workbooks may exceed it.</summary>
    private const int MaxRatio = 250;

    private readonly ZipArchive _zip;
    private readonly Dictionary<string, ZipArchiveEntry> _parts;
    private readonly ArrayBufferWriter<byte> _texts = new();
    private readonly List<int> _textEnds = [0];

    /// <exception cref="UserErrorException">The file is another archive, or too large.</exception>
    public WorkbookParts(InputFile file)
    {
        _zip = new(file.Open());
        _parts = _zip.Entries
            .GroupBy(e => Normalize(e.FullName), StringComparer.OrdinalIgnoreCase)
            .ToDictionary(g => g.Key, g => g.First(), StringComparer.OrdinalIgnoreCase);
        var size = _zip.Entries.Sum(entry => entry.Length);
        if (size > MaxBytes || size > Math.Max(file.Length * MaxRatio, 1 << 26))
        {
            throw new UserErrorException($"it would have {size >> 20:N0} MiB unpacked, which is too much. Save the table as CSV.");
        }

        var main = Related("").FirstOrDefault(r => r.Type == "officeDocument").Part ?? "xl/workbook.xml";
        var isXmlPart = _parts.ContainsKey(main) && main.EndsWith(".xml", StringComparison.OrdinalIgnoreCase);
        if (!isXmlPart || Load(main) is not { Name.LocalName: "workbook" } workbook)
        {
            throw new UserErrorException(
                "it is a ZIP archive, but contains no Excel workbook. Unpack it, or save the table as .xlsx or CSV.");
        }

        var related = Related(main).ToList();
        Is1904 = Elements(workbook, "workbookPr").Any(p => IsTrue(p.Attribute("date1904")?.Value));
        IsCalculatedWhenOpened = Elements(workbook, "calcPr").Any(p => IsTrue(p.Attribute("fullCalcOnLoad")?.Value));
        Sheets = [.. from sheet in Elements(workbook, "sheet")
                     join part in related on sheet.Attributes().FirstOrDefault(a => a.Name.LocalName == "id")?.Value equals part.Id
                     where part.Type == "worksheet" // not a chart
                     select (sheet.Attribute("name")?.Value ?? "", sheet.Attribute("state")?.Value is null or "visible", part.Part)];
        Formats = related.Find(r => r.Type == "styles").Part is { } styles ? ReadFormats(Load(styles)) : [];
        if (related.Find(r => r.Type == "sharedStrings").Part is { } texts)
        {
            ReadTexts(texts);
        }
    }

    /// <summary>Whether days are counted from 1904.</summary>
    public bool Is1904 { get; }

    /// <summary>Whether the program that wrote the workbook has left the calculation of its formulas to spreadsheets.</summary>
    public bool IsCalculatedWhenOpened { get; }

    public IReadOnlyList<(string Name, bool IsVisible, string Part)> Sheets { get; }

    /// <summary>The meaning of a cell's number, by the index of the cell's style.</summary>
    public IReadOnlyList<NumberMeaning> Formats { get; }

    public static bool IsTrue(string? value) => value is "1" or "true";

    /// <summary>Reads the text or the value in an element, up to the element's end, without phonetic hints.</summary>
    public static (string Text, bool HasFormula) ReadText(XmlReader xml)
    {
        var depth = xml.Depth;
        var isEmpty = xml.IsEmptyElement;
        var text = "";
        var part = "";
        var hasFormula = false;
        while (!isEmpty && xml.Read() && xml.Depth > depth)
        {
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "rPh" })
            {
                _ = ReadText(xml);
            }
            else if (xml.NodeType is XmlNodeType.Element or XmlNodeType.EndElement)
            {
                part = xml is { NodeType: XmlNodeType.Element, IsEmptyElement: false } ? xml.LocalName : "";
                hasFormula |= xml.LocalName == "f";
            }
            else if (part is "t" or "v")
            {
                text += xml.Value;
            }
        }

        return (Unescape(text), hasFormula);
    }

    public string Text(string index)
    {
        var i = int.Parse(index, CultureInfo.InvariantCulture);
        if (i >= _textEnds.Count - 1)
        {
            throw new InvalidDataException("a string is missing");
        }

        return Encoding.UTF8.GetString(_texts.WrittenSpan[_textEnds[i].._textEnds[i + 1]]);
    }

    public XmlReader Open(string part, long maxLength = MaxBytes)
    {
        var settings = new XmlReaderSettings
        {
            CheckCharacters = false,
            IgnoreComments = true,
            IgnoreProcessingInstructions = true,
            CloseInput = true,
            MaxCharactersInDocument = maxLength,
        };
        return XmlReader.Create(_parts[part].Open(), settings);
    }

    public void Dispose() => _zip.Dispose();

    private static IEnumerable<XElement> Elements(XElement root, string name) => root.Descendants().Where(e => e.Name.LocalName == name);

    private static string Normalize(string path) => Uri.UnescapeDataString(path.Replace('\\', '/').TrimStart('/'));

    private static List<NumberMeaning> ReadFormats(XElement styles)
    {
        var codes = Elements(styles, "numFmts").Elements()
            .ToLookup(f => f.Attribute("numFmtId")?.Value, f => f.Attribute("formatCode")?.Value);
        return [.. Elements(styles, "cellXfs").Elements().Select(MeaningOf)];

        NumberMeaning MeaningOf(XElement format)
        {
            if (IsTrue(format.Attribute("quotePrefix")?.Value))
            {
                return NumberMeaning.Text;
            }

            var id = format.Attribute("numFmtId")?.Value;
            return CellFormat.Of(int.TryParse(id, out var number) ? number : 0, codes[id].FirstOrDefault());
        }
    }

    private static string Unescape(string text)
    {
        if (!text.Contains("_x", StringComparison.Ordinal))
        {
            return text;
        }

        return Code().Replace(text, code => code.Groups[1] is { Length: > 0 } hex ? $"{(char)Convert.ToUInt16(hex.Value, 16)}" : "");
    }

    /// <summary>
    /// Matches escaped characters. <c>_x000D_</c> stands for a character that XML cannot contain, and <c>_x005F_</c> for an underscore
    /// before text that only looks like an escape. Escaped surrogates (halves of emoji) are decoded even after <c>_x005F</c>: earlier
    /// exports wrote them, and spreadsheet programs then escaped their underscore, as if they were text.
    /// </summary>
    [GeneratedRegex("_x005F(?=_xD[89A-F][0-9A-F]{2}_)|_x([0-9A-Fa-f]{4})_")]
    private static partial Regex Code();

    private XElement Load(string part)
    {
        using var xml = Open(part, MaxBytesInMemory / 8);
        return XElement.Load(xml);
    }

    /// <summary>Returns the parts that a part refers to; for "", those that the archive itself refers to.</summary>
    private IEnumerable<(string? Id, string? Type, string Part)> Related(string part)
    {
        var folder = part[..(part.LastIndexOf('/') + 1)];
        var relations = $"{folder}_rels/{part[folder.Length..]}.rels";
        return from relation in _parts.ContainsKey(relations) ? Load(relations).Elements() : []
               where relation.Attribute("TargetMode")?.Value != "External"
               let target = relation.Attribute("Target")?.Value.Replace('\\', '/')
               let path = Normalize(new Uri(new Uri("part://workbook/" + folder), target).AbsolutePath)
               where _parts.ContainsKey(path)
               select (relation.Attribute("Id")?.Value, relation.Attribute("Type")?.Value.Split('/')[^1], path);
    }

    private void ReadTexts(string part)
    {
        using var xml = Open(part);
        while (xml.Read())
        {
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "si" })
            {
                _textEnds.Add(_textEnds[^1] + (int)Encoding.UTF8.GetBytes(ReadText(xml).Text, _texts));
                if (_texts.WrittenCount > MaxBytesInMemory)
                {
                    throw new UserErrorException($"it has more than {MaxBytesInMemory >> 20} MiB of strings. Save the table as CSV.");
                }
            }
        }
    }
}
