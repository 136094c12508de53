using System.Numerics;

namespace RestReplicas.Queries;

/// <summary>The exact sum, the average, the minimum and the maximum of numbers.</summary>
public sealed class NumberTotals
{
    /// <summary>A number with this many characters, including point and sign, always fits in a <see cref="decimal"/> exactly.</summary>
    private const int MaxDigits = 28;

    /// <summary>An average has up to this many decimal places more than the numbers.</summary>
    private const int AveragePlaces = 16;

    private BigInteger _digits;
    private int _scale;

    /// <summary>The number of values that were added.</summary>
    public long Count { get; private set; }

    public decimal Least { get; private set; } = decimal.MaxValue;

    public decimal Greatest { get; private set; } = decimal.MinValue;

    /// <summary>The sum as JSON, with as many decimal places as the numbers have.</summary>
    public string Sum => DecimalText.Of(_digits, _scale);

    /// <summary>The mean as JSON, rounded half away from zero, without zeros at its end. <see cref="Count"/> must not be 0.</summary>
    public string Average
    {
        get
        {
            var doubled = 2 * _digits * BigInteger.Pow(10, AveragePlaces);
            var rounded = (doubled + (_digits.Sign * Count)) / (2 * Count);
            return DecimalText.Of(rounded, _scale + AveragePlaces).TrimEnd('0').TrimEnd('.');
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
