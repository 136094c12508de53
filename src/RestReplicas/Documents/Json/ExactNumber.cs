using System.Numerics;

namespace RestReplicas.Documents.Json;

/// <summary>A JSON number for exact arithmetic: <c>Digits</c> × 10 to the power of −<c>Scale</c>.</summary>
/// <param name="Scale">The number of decimal places; not negative.</param>
internal readonly record struct ExactNumber(BigInteger Digits, int Scale)
{
    /// <summary>The most digits before the point, and the most after it, without an exponent. Every <see cref="double"/> fits.</summary>
    public const int MaxDigits = 400;

    private static readonly BigInteger TooLarge = BigInteger.Pow(10, MaxDigits);

    /// <summary>Parses a valid JSON number. Returns null if it has more than <see cref="MaxDigits"/>, before computing anything.</summary>
    public static ExactNumber? Parse(ReadOnlySpan<byte> json)
    {
        var exponent = 0;
        var exponentAt = json.IndexOfAny((byte)'e', (byte)'E');
        var mantissa = exponentAt < 0 ? json : json[..exponentAt];
        if (exponentAt >= 0 && !int.TryParse(json[(exponentAt + 1)..], CultureInfo.InvariantCulture, out exponent))
        {
            return null;
        }

        var point = mantissa.IndexOf((byte)'.');
        var whole = point < 0 ? mantissa : mantissa[..point];
        var fraction = point < 0 ? [] : mantissa[(point + 1)..];
        var scale = (long)fraction.Length - exponent;
        if (scale > MaxDigits || (long)whole.TrimStart((byte)'-').Length + exponent > MaxDigits)
        {
            return null;
        }

        var digits = BigInteger.Parse(Encoding.ASCII.GetString(whole) + Encoding.ASCII.GetString(fraction), CultureInfo.InvariantCulture);
        return scale < 0 ? new(digits * BigInteger.Pow(10, (int)-scale), Scale: 0) : new(digits, (int)scale);
    }

    /// <summary>Returns the sum, with the decimal places of the number that has more; null if it exceeds <see cref="MaxDigits"/>.</summary>
    public ExactNumber? Plus(ExactNumber other)
    {
        var scale = Math.Max(Scale, other.Scale);
        var sum = DigitsAt(scale) + other.DigitsAt(scale);
        return BigInteger.Abs(sum) / BigInteger.Pow(10, scale) < TooLarge ? new(sum, scale) : null;
    }

    /// <summary>The number as JSON, without an exponent.</summary>
    public override string ToString() => DecimalText.Of(Digits, Scale);

    private BigInteger DigitsAt(int scale) => Digits * BigInteger.Pow(10, scale - Scale);
}
