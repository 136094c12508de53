using System.Numerics;

namespace RestReplicas.Queries;

/// <summary>Writes decimal numbers of any size as JSON, without an exponent.</summary>
internal static class DecimalText
{
    /// <param name="scale">The number of digits after the point.</param>
    public static string Of(BigInteger digits, int scale)
    {
        var text = BigInteger.Abs(digits).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        var sign = digits.Sign < 0 ? "-" : "";
        return scale == 0 ? sign + text : $"{sign}{text[..^scale]}.{text[^scale..]}";
    }
}
