namespace RestReplicas.Operations.Import.Cells;

/// <summary>Reads true and false.</summary>
internal sealed class BooleanReader(string isTrue, string isFalse, StringComparer comparer) : CellReader
{
    /// <summary>
    /// The words that programs and spreadsheets write. Translations match only in capitals, because some have other meanings in lower case.
    /// </summary>
    public static readonly BooleanReader Values = new(
        "true True TRUE WAHR VRAI VERDADERO VERDADEIRO VERO WAAR SANT SAND SANN TOSI PRAWDA PRAVDA IGAZ ADEVĂRAT DOĞRU "
            + "ИСТИНА ІСТИНА CERT ΑΛΗΘΕΣ ΑΛΗΘΗΣ",
        "false False FALSE FALSCH FAUX FALSO ONWAAR FALSKT FALSK USANN EPÄTOSI FAŁSZ NEPRAVDA HAMIS FALS YANLIŞ "
            + "ЛОЖЬ ХИБНІСТЬ ΨΕΥΔΕΣ ΨΕΥΔΗΣ",
        StringComparer.Ordinal);

    /// <summary>
    /// The readers for boolean columns. They also accept words such as <c>yes</c> and <c>1</c>, which are texts or numbers in other
    /// columns.
    /// </summary>
    public static readonly CellReader[] All = [Values, new BooleanReader(
        "yes y ja j oui o sí si s sì sim tak t ano da igen evet kyllä jah jā taip да так ναι 是 はい 有 예 네 on x 1 -1 ✓ ✔",
        "no n nein nee non não nao nie f ne nu nem hayır ei nej nei nē нет ні не όχι 否 いいえ 無 无 아니오 아니요 off 0 ✗ ✘",
        StringComparer.OrdinalIgnoreCase)];

    private readonly Utf8Words _true = new(isTrue.Split(' '), comparer);
    private readonly Utf8Words _false = new(isFalse.Split(' '), comparer);

    public override Reading Read(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        var value = JsonOf(cell);
        value.CopyTo(json);
        return new(value.Length);
    }

    /// <summary>Returns nothing if the cell is none of the words.</summary>
    private ReadOnlySpan<byte> JsonOf(ReadOnlySpan<byte> cell)
    {
        if (_true.Contains(cell))
        {
            return "true"u8;
        }

        return _false.Contains(cell) ? "false"u8 : default;
    }
}
