using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Input;

/// <summary>
/// Recognizes the kinds of ids and values that release 1.0.2555 changed. It gave other ids to their records, which
/// <see cref="EarlierImport"/> must know. It is enough that no such record is missed.
/// </summary>
internal static partial class ChangedIds
{
    /// <summary>Whether the id is valid, but has a character that was escaped.</summary>
    public static bool WasEscaped(string id) => DocumentId.Escape(id) != id && DocumentId.IsValid(id);

    /// <summary>Whether the text of a cell was converted, or converted in another way.</summary>
    public static bool WasConverted(string text)
    {
        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var asNumber = CellReader.ReadAny(Encoding.UTF8.GetBytes(text), json);
        return ChangedText().IsMatch(text) || (asNumber.Caveats.HasFlag(Caveats.Lettered) && NumberSurroundings.IsAmount(asNumber.Unit!));
    }

    /// <summary>Whether a row has a value that was read in another way.</summary>
    /// <param name="hasDayNumbers">Whether times may be stored as numbers of days.</param>
    public static bool HasConvertedCell(ReadOnlySpan<byte> document, bool isOfWorkbook, bool hasDayNumbers)
    {
        var reader = new Utf8JsonReader(document, new JsonReaderOptions { MaxDepth = 1024 });
        while (reader.Read())
        {
            var isChanged = reader.TokenType switch
            {
                JsonTokenType.String when reader.GetString() is { } text =>
                    WasConverted(text) || (hasDayNumbers && Milliseconds().IsMatch(text)) || (!isOfWorkbook && text.Trim() != text),
                JsonTokenType.Number => LongNumber().IsMatch(Encoding.ASCII.GetString(reader.ValueSpan)),
                _ => false,
            };
            if (isChanged)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a document has an object that only looks like a value of MongoDB.</summary>
    public static bool HasInvalidExtendedJson(ReadOnlySpan<byte> document) =>
        document.IndexOf("\"$"u8) >= 0 && WrappedString().IsMatch(Encoding.UTF8.GetString(document));

    /// <summary>Matches a time with an offset, or an apostrophe before a number or a formula.</summary>
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT[\d:.]+[+-]\d\d:\d\d$|^'[\d=+@-]")]
    private static partial Regex ChangedText();

    [GeneratedRegex(@":\d\d\.\d{3}$")]
    private static partial Regex Milliseconds();

    /// <summary>Matches more than 15 digits, or an exponent that a double may lack.</summary>
    [GeneratedRegex(@"[1-9](\.?\d){15}|E-\d{3}")]
    private static partial Regex LongNumber();

    [GeneratedRegex("""\{\s*"\$(oid|uuid|date|number\w+)"\s*:\s*"[^"]*"\s*\}""")]
    private static partial Regex WrappedString();
}
