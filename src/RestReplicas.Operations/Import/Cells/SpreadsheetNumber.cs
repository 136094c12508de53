namespace RestReplicas.Operations.Import.Cells;

/// <summary>
/// Rounds a number to the 15 digits that spreadsheets keep, exactly as the cast to <see cref="decimal"/> does in .NET 10. Later runtimes
/// keep all digits. Ids are derived from the result, so its quirks must stay: unlike <c>G15</c>, it rounds twice.
/// </summary>
internal static class SpreadsheetNumber
{
    /// <summary>The digits after the first.</summary>
    private const int Places = 14;

    /// <summary>The least number of 15 digits.</summary>
    private const double Least = 1e14;

    /// <summary>The approximation of the logarithm of 2 that .NET 10 uses.</summary>
    private const double Log10Of2 = 19_728.0 / 65_536;

    /// <summary>Parsed, because <see cref="Math.Pow"/> may round differently on another system.</summary>
    private static readonly double[] PowersOfTen =
        [.. Enumerable.Range(0, 29).Select(power => double.Parse($"1e{power}", CultureInfo.InvariantCulture))];

    /// <summary>Whether a decimal can hold the 15 digits of a positive number.</summary>
    public static bool IsInRange(double value) => value is > 1e-9 and < 1e28;

    /// <param name="value">A number for which <see cref="IsInRange"/> holds.</param>
    public static decimal Round(double value)
    {
        var (digits, scale) = ToDigits(value);
        for (var dropped = 0; dropped < Places && scale > 0 && digits % 10 == 0; dropped++)
        {
            digits /= 10;
            scale--;
        }

        return scale < 0
            ? digits * (decimal)(long)PowersOfTen[-scale]
            : new decimal((int)digits, (int)(digits >> 32), hi: 0, isNegative: false, (byte)scale);
    }

    /// <summary>Returns the 15 digits as an integer, and how many of them follow the decimal point.</summary>
    private static (long Digits, int Scale) ToDigits(double value)
    {
        // The binary exponent gives the magnitude, or one more.
        var scale = Places - (int)Math.Floor((Math.ILogB(value) + 1) * Log10Of2);
        if (scale == -1 && value < 10 * Least)
        {
            scale = 0;
        }

        var scaled = scale < 0 ? value / PowersOfTen[-scale] : value * PowersOfTen[scale];
        return scaled < Least ? ((long)Math.Round(scaled * 10), scale + 1) : ((long)Math.Round(scaled), scale);
    }
}
