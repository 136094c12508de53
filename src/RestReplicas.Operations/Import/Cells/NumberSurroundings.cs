namespace RestReplicas.Operations.Import.Cells;

/// <summary>The text before and after the digits of a number: signs, parentheses, a currency, another unit.</summary>
/// <param name="Caveats">Says whether the cell may be a phone number or a code.</param>
internal readonly partial record struct NumberSurroundings(bool IsNegative, Caveats Caveats, string? Unit)
{
    private const int MaxLength = 12;

    /// <summary>Currency signs that Unicode does not classify as such, and the codes of the most used currencies.</summary>
    private static readonly HashSet<string> Currencies =
    [
        .. "Rs Rs. Rp Rp. kr kr. Kč Ft zł lei lv. лв лв. руб руб. р. грн грн. дин. din. ден Fr. SFr. RM S/ S/. Bs Bs. TL".Split(' '),
        .. "AED ARS AUD BGN BRL CAD CHF CLP CNY COP CZK DKK EGP EUR GBP HKD HUF IDR ILS INR JPY KES KRW".Split(' '),
        .. "MAD MXN MYR NGN NOK NZD PEN PHP PLN RON RSD RUB SAR SEK SGD THB TRY TWD UAH USD VND ZAR".Split(' '),
    ];

    /// <returns>False if the cell is not a number.</returns>
    public static bool TryRead(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, out NumberSurroundings result)
    {
        result = default;
        if (before.Length + after.Length > MaxLength)
        {
            return false;
        }

        // '#' stands for the digits. (5) is negative in accounting, and 5,- has no cents.
        var pattern = $"{Encoding.UTF8.GetString(before)}#{Encoding.UTF8.GetString(after)}"
            .Replace('_', ' ')
            .Replace("#,-", "#", StringComparison.Ordinal)
            .Replace("#.-", "#", StringComparison.Ordinal);
        var text = pattern;
        var isInParentheses = text.Contains('(', StringComparison.Ordinal) && text.EndsWith(')');
        var sign = isInParentheses ? text.IndexOf('(', StringComparison.Ordinal) : text.IndexOf('-', StringComparison.Ordinal);
        if (sign >= 0)
        {
            text = text.Remove(sign, 1);
        }

        text = text.TrimEnd(isInParentheses ? ')' : ' ').Trim();
        var unit = text.Trim('#').Trim();
        var hasUnit = text is not ("#" or "+#");
        if (hasUnit && !IsAmount(unit) && !IsOtherUnit(unit, text))
        {
            return false;
        }

        result = new(IsNegative: sign >= 0, CaveatsOf(pattern), hasUnit ? unit : null);
        return true;
    }

    /// <summary>
    /// Whether a unit is a percent sign or a currency, which is dropped without a question: <c>%</c>, <c>€</c>, <c>R$</c>, <c>EUR</c>.
    /// </summary>
    public static bool IsAmount(string unit) => unit == "%" || Currencies.Contains(unit) || IsCurrencySign(unit);

    /// <param name="text">The unit, with '#' for the digits before or after it.</param>
    private static bool IsOtherUnit(string unit, string text)
    {
        var isAfterDigits = text[0] == '#';
        if (isAfterDigits)
        {
            return unit.Length <= 5 && unit.All(c => char.IsLetter(c) || char.IsSymbol(c) || c is '/' or '²' or '³');
        }

        return text.EndsWith(" #", StringComparison.Ordinal) && unit.Length == 3 && unit.All(char.IsAsciiLetterUpper);
    }

    private static Caveats CaveatsOf(string text) => text switch
    {
        _ when text.Trim() == "+#" => Caveats.Loses,
        _ when Code().IsMatch(text) => Caveats.Lettered | Caveats.Loses,
        _ when LettersBefore().IsMatch(text) => Caveats.Lettered,
        _ => Caveats.None,
    };

    /// <summary>Matches letters without a space between them and the digits: <c>CAD101</c>, <c>RM-101</c>, <c>101-RM</c>.</summary>
    [GeneratedRegex(@"\p{L}[./]?-?#|#-\p{L}")]
    private static partial Regex Code();

    [GeneratedRegex(@"\p{L}[ ./(-]+#")]
    private static partial Regex LettersBefore();

    private static bool IsCurrencySign(string unit) =>
        unit.Length <= 3
        && unit.Count(c => char.GetUnicodeCategory(c) == UnicodeCategory.CurrencySymbol) == 1
        && unit.All(c => char.IsAsciiLetterUpper(c) || !char.IsAscii(c) || c == '$');
}
