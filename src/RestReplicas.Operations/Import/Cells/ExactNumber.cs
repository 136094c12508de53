namespace RestReplicas.Operations.Import.Cells;

/// <summary>Writes a number that has an exponent with all its digits. Ids are derived from the result, so its form must stay.</summary>
internal static class ExactNumber
{
    // Numbers between these powers of ten are written without an exponent.
    private const int LeastPlain = -9;
    private const int GreatestPlain = 27;

    /// <summary>Spreadsheets shorten numbers from this power of ten on, to six digits: <c>1.23457E+11</c>.</summary>
    private const int ShortenedFrom = 11;

    private const int ShortenedDigits = 6;

    /// <param name="mantissa">Digits, perhaps with a decimal point.</param>
    /// <returns>Null if the number is too large for programs.</returns>
    public static (string Json, bool MayBeShortened)? Of(string mantissa, ReadOnlySpan<byte> exponent)
    {
        if (!short.TryParse(exponent, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var stated)
            || !double.IsFinite(double.Parse($"{mantissa}E{stated}", CultureInfo.InvariantCulture)))
        {
            return null;
        }

        var all = mantissa.Replace(".", "", StringComparison.Ordinal);
        var digits = all.Trim('0');
        if (digits.Length == 0)
        {
            return ("0", false);
        }

        var leadingZeros = all.Length - all.TrimStart('0').Length;
        var power = stated + mantissa.Split('.')[0].Length - leadingZeros - 1;
        return (Write(digits, power), power >= ShortenedFrom && digits.Length <= ShortenedDigits);
    }

    /// <param name="power">The power of ten of the first digit.</param>
    private static string Write(string digits, int power) => power switch
    {
        < LeastPlain or > GreatestPlain => $"{WithPoint(digits, 1)}E{power:+00;-00}",
        < 0 => $"0.{new string('0', -power - 1)}{digits}",
        _ => WithPoint(digits.PadRight(power + 1, '0'), power + 1),
    };

    private static string WithPoint(string digits, int whole) => digits.Length > whole ? digits.Insert(whole, ".") : digits;
}
