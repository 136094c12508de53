using System.Numerics;

namespace RestReplicas.Queries;

/// <summary>The exact sum, the minimum and the maximum of numbers.</summary>
public sealed class NumberTotals
{
    /// <summary>A number with this many characters, including point and sign, always fits in a <see cref="decimal"/> exactly.</summary>
    private const int MaxDigits = 28;

    private BigInteger _digits;
    private int _scale;

    /// <summary>The number of values that were added.</summary>
    public long Count { get; private set; }

    public decimal Least { get; private set; } = decimal.MaxValue;

    public decimal Greatest { get; private set; } = decimal.MinValue;

    /// <summary>The sum as JSON, with as many decimal places as the numbers have.</summary>
    public string Sum
    {
        get
        {
            var digits = BigInteger.Abs(_digits).ToString(CultureInfo.InvariantCulture).PadLeft(_scale + 1, '0');
            var sign = _digits.Sign < 0 ? "-" : "";
            return _scale == 0 ? sign + digits : $"{sign}{digits[..^_scale]}.{digits[^_scale..]}";
        }
    }

    /// <summary>Adds a number, unless it is missing or has too many digits.</summary>
    /// <param name="number">As JSON; empty if there is none.</param>
    public void Add(ReadOnlySpan<byte> number)
    {
        var mantissa = number.IndexOfAny((byte)'e', (byte)'E') is >= 0 and var end ? end : number.Length;
        var exponent = 0;
        var isExponentValid = mantissa == number.Length
            || int.TryParse(number[(mantissa + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent);
        if (number.IsEmpty || !isExponentValid || exponent is < -MaxDigits or > MaxDigits || mantissa + Math.Abs(exponent) > MaxDigits)
        {
            return;
        }

        var value = decimal.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture);
        Count++;
        Least = Math.Min(Least, value);
        Greatest = Math.Max(Greatest, value);
        if (value.Scale > _scale)
        {
            _digits = _digits * BigInteger.Pow(10, value.Scale - _scale);
            _scale = value.Scale;
        }

        var parts = decimal.GetBits(value);
        var digits = (BigInteger)new decimal(parts[0], parts[1], parts[2], value < 0, scale: 0);
        _digits += value.Scale == _scale ? digits : digits * BigInteger.Pow(10, _scale - value.Scale);
    }
}
