using RestReplicas.Model.Json;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>
/// Writes and reads the cells of tables from <c>export</c>. Text is written unchanged, every other value as JSON. Text becomes a JSON
/// string if a spreadsheet would run it as a formula, or change it when it saves the file: <c>"=1+1"</c>, <c>"007"</c>. Spreadsheets do not
/// change cells that begin with a quote.
/// </summary>
internal static partial class ExportedCell
{
    /// <summary>The name of the first column.</summary>
    public const string IdColumn = "_id";

    /// <summary>The name of the column with expiry times. A field with that name gets quotes.</summary>
    public const string ExpiryColumn = "_expiresAt";

    /// <summary>Begins the rows for indexes and schemas in the tables of releases up to 1.0.2555.</summary>
    private const string IndexMark = "_index ";

    /// <summary>Excel shows this many characters of a number, and saves what it shows to a CSV file.</summary>
    private const int ShownCharacters = 11;

    /// <summary>A text that begins with one of these is a formula.</summary>
    private const string FormulaStarts = "=+-@\t\r＝＋－＠";

    /// <summary>More than the length of any text that <see cref="DatePattern"/> matches.</summary>
    private const int MaxDateLength = 80;

    /// <summary>Printable ASCII, except for the characters at which some spreadsheets begin a new cell.</summary>
    private static readonly SearchValues<char> PlainCharacters =
        SearchValues.Create([.. Enumerable.Sequence(' ', '~', (char)1).Except(";|")]);

    private static readonly SearchValues<byte> NumberCharacters = SearchValues.Create("0123456789+-.eE"u8);

    private static readonly SearchValues<byte> EnglishValue = SearchValues.Create("0123456789/:.,- APM"u8);

    /// <param name="value">Any JSON value.</param>
    public static string Of(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => OfText(value.GetString()!),
        JsonValueKind.Number => OfNumber(value.GetRawText()),
        _ => EscapeFormulas(Raw(value)),
    };

    public static string OfText(string text)
    {
        var isSafe = StaysAsItIs(text) && !MayBecomeDate(text) && ReferenceEquals(EscapeControls(text), text);
        return isSafe ? text : EscapeFormulas(Quoted(text));
    }

    /// <summary>A workbook's cells have types, so a text becomes JSON only if it could be misread, or if XML cannot hold it.</summary>
    public static string OfWorkbookText(string text)
    {
        var isSafe = text.Length > 0
            && text.Trim() == text
            && text != ExpiryColumn
            && (IsPlain(text) || !NotForXml().IsMatch(text))
            && !IsJson(Encoding.UTF8.GetBytes(text))
            && !IsReadAsValue(text);
        return isSafe ? text : Quoted(text);
    }

    /// <returns>A number if a cell can hold all its digits, a boolean, or else a text.</returns>
    public static object OfWorkbookValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => OfWorkbookText(value.GetString()!),
        JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
        JsonValueKind.Number when FitsIntoCell(value) => value.GetDouble(),
        _ => Raw(value),
    };

    /// <summary>Whether a cell is a long number that a tab has kept from a spreadsheet.</summary>
    public static bool IsKeptNumber(TableRows rows, int column) =>
        rows.BeginsWithTab(column) && rows[column] is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..] && IsJson(rows[column]);

    /// <summary>Puts a cell into quotes where it needs them.</summary>
    public static string Quote(string cell, char separator = ',') =>
        cell.AsSpan().IndexOfAny(['"', '\r', '\n', '\t', separator]) < 0
            ? cell
            : $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns null if the cell defines no index and no schema.</summary>
    public static JsonElement? ReadDefinition(ReadOnlySpan<byte> cell)
    {
        // A definition from a workbook may be a JSON string, so the mark may follow a quote. No id begins with the mark.
        if (cell.IndexOf("_index "u8) is not (0 or 1))
        {
            return null;
        }

        var text = ReadText(Encoding.UTF8.GetString(cell));
        if (text.Length <= IndexMark.Length || !IsJson(Encoding.UTF8.GetBytes(text[IndexMark.Length..])))
        {
            return null;
        }

        return JsonElement.Parse(text[IndexMark.Length..], ReadableJson.Document);
    }

    /// <summary>Reads the text of an id or of a column's name.</summary>
    public static string ReadText(string cell) =>
        cell.StartsWith('"') && IsJson(Encoding.UTF8.GetBytes(cell)) ? JsonSerializer.Deserialize<string>(cell)! : cell;

    /// <summary>Writes a cell as a member of its document.</summary>
    /// <param name="isAsWritten">False if a spreadsheet of a country with decimal commas has saved the file again.</param>
    public static void Write(ReadOnlySpan<byte> cell, Column column, bool isAsWritten, Utf8JsonWriter json)
    {
        var isJson = (isAsWritten || cell[0] is (byte)'"' or (byte)'{' or (byte)'[' or (byte)'n') && IsJson(cell);
        if (isJson || (isAsWritten && !IsEnglishValue(cell)))
        {
            column.Write(cell, isJson, json);
        }
        else
        {
            column.TryWrite(cell, json);
        }
    }

    public static bool IsJson(ReadOnlySpan<byte> cell)
    {
        if (cell.IsEmpty || (char)cell[0] is not ('"' or '{' or '[' or '-' or 't' or 'f' or 'n' or (>= '0' and <= '9')))
        {
            return false;
        }

        // Most texts that begin like JSON are dates or words. They are ruled out here, because an exception takes long.
        if (cell[0] is not ((byte)'"' or (byte)'{' or (byte)'['))
        {
            return IsLiteral(cell.TrimEnd(" \t\r\n"u8));
        }

        var reader = new Utf8JsonReader(cell, new JsonReaderOptions { MaxDepth = 1024 });
        try
        {
            reader.Read();
            reader.Skip();
            return !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static bool IsLiteral(ReadOnlySpan<byte> cell) => cell.ContainsAnyExcept(NumberCharacters)
        ? cell.SequenceEqual("true"u8) || cell.SequenceEqual("false"u8) || cell.SequenceEqual("null"u8)
        : JsonNumber().IsMatch(Encoding.ASCII.GetString(cell));

    /// <summary>Whether the text needs no escapes. Most texts are plain, and this test is much faster than the patterns.</summary>
    private static bool IsPlain(string text) => !text.AsSpan().ContainsAnyExcept(PlainCharacters);

    /// <summary>After a tab, spreadsheets take a number for text, and keep its digits. Other programs skip the tab.</summary>
    private static string OfNumber(string json) =>
        json.TrimStart('-').Length > ShownCharacters || json.AsSpan().ContainsAny('e', 'E') ? $"\t{json}" : json;

    /// <summary>Whether the number has at most the 15 digits that spreadsheets keep.</summary>
    private static bool FitsIntoCell(JsonElement number)
    {
        if (!number.TryGetDouble(out var value) || Math.Abs(value) >= 1e15)
        {
            return false;
        }

        var shown = Encoding.ASCII.GetBytes(value.ToString("G15", CultureInfo.InvariantCulture));
        return JsonEquality.AreEqual(shown, JsonMarshal.GetRawUtf8Value(number));
    }

    /// <summary>
    /// Whether spreadsheets that separate cells by commas write values like this one: <c>TRUE</c>, <c>1/31/2024 1:05 PM</c>.
    /// </summary>
    private static bool IsEnglishValue(ReadOnlySpan<byte> cell) =>
        Ascii.EqualsIgnoreCase(cell, "true"u8)
        || Ascii.EqualsIgnoreCase(cell, "false"u8)
        || (cell.IndexOfAnyExcept(EnglishValue) < 0 && cell[^1] != '-');

    private static bool StaysAsItIs(string text)
    {
        if (text.Length == 0 || text.Trim() != text || text[0] == '\ufeff' || text.Contains('\0', StringComparison.Ordinal))
        {
            return false;
        }

        var utf8 = Encoding.UTF8.GetBytes(text);
        if (IsFormula(text) || IsJson(utf8) || text == ExpiryColumn)
        {
            return false;
        }

        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var length = CellReader.ReadAny(utf8, json).Length;
        return length == 0 || json[..length].Trim((byte)'"').SequenceEqual(utf8);
    }

    /// <summary>Whether import would change the text, if a spreadsheet saved the workbook as CSV: <c>12,50</c>, <c>TRUE</c>.</summary>
    private static bool IsReadAsValue(string text)
    {
        var utf8 = Encoding.UTF8.GetBytes(text);
        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var reading = CellReader.ReadAny(utf8, json);
        return reading is { Length: > 0, IsPlain: true } && !json[..reading.Length].Trim((byte)'"').SequenceEqual(utf8);
    }

    private static string Raw(JsonElement value) =>
        EscapeControls(Encoding.UTF8.GetString(ReadableJson.Compact(JsonMarshal.GetRawUtf8Value(value))));

    private static string Quoted(string text) => EscapeControls($"\"{JsonEncodedText.Encode(text, ReadableJson.Encoder)}\"");

    private static string EscapeControls(string text) => IsPlain(text) ? text : Printable.Lines(text);

    private static bool MayBecomeDate(string text)
    {
        var mayHaveDigit = text.AsSpan().ContainsAnyInRange('0', '9') || !Ascii.IsValid(text);
        return text.Length < MaxDateLength && mayHaveDigit && DatePattern().IsMatch(text);
    }

    /// <summary>
    /// Matches text that a spreadsheet may take for a date: digits and separators, with at most one month's name, such as <c>8-10</c>,
    /// <c>3/10</c> or <c>MARCH1</c>. Complete ISO dates do not match, because they are read back unchanged.
    /// </summary>
    [GeneratedRegex(
        @"^(?!\d{4}-\d\d-\d\d([T ][\d:.]+Z?)?$)(?=([\d\s./:,-]{0,30}"
        + @"((jan|ene|gen|f[eé][bv]|m[aä]r|ma[giy]|a[pb]r|avr|ju[ln]|jui|giu|lug|a[ug][go]|ao[uû]|sep|set|o[ckut]t|nov|de[cz]|d[ié]c)"
        + @"\p{L}{0,9})?[\d\s./:,-]{0,30}|[\d\s:]{1,12}[ap]m?)$).*\d",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex DatePattern();

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex JsonNumber();

    [GeneratedRegex(@"[\p{Cc}\ufffe\uffff-[\n]]")]
    private static partial Regex NotForXml();

    private static bool IsFormula(string text) =>
        FormulaStarts.Contains(text[0], StringComparison.Ordinal) || (!IsPlain(text) && LaterFormula().IsMatch(text));

    /// <summary>Escapes characters that would start a formula after another country's separator: <c>=</c> becomes <c>\u003d</c>.</summary>
    private static string EscapeFormulas(string text) => IsPlain(text) ? text : LaterFormula().Replace(text, Printable.Escape);

    /// <summary>
    /// Matches one of <see cref="FormulaStarts"/> after a character at which the spreadsheets of some countries begin a new cell.
    /// </summary>
    [GeneratedRegex("""(?<=[;\t|\r\n]["' ]*)[=+@\t\r＝＋－＠-]""")]
    private static partial Regex LaterFormula();
}
