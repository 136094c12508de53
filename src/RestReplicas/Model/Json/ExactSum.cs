using System.Numerics;

namespace RestReplicas.Model.Json;

/// <summary>A sum of JSON numbers, with the decimal places of the number that has the most. The default value is 0.</summary>
internal readonly struct ExactSum
{
    /// <summary>So many digits always fit into 64 bits.</summary>
    private const int DigitsOfLong = 18;

    private static readonly BigInteger[] PowersOfTen = ComputePowersOfTen(2 * ExactNumber.MaxAddedDigits);

    /// <summary>The sum without its point.</summary>
    private readonly BigInteger _digits;
    private readonly int _places;

    private ExactSum(BigInteger digits, int places)
    {
        _digits = digits;
        _places = places;
    }

    /// <summary>Whether the sum is within <see cref="ExactNumber.MaxAddedDigits"/>.</summary>
    public bool CanBeAdded => BigInteger.Abs(_digits) < PowersOfTen[ExactNumber.MaxAddedDigits + _places];

    /// <summary>The approximate number of digits when the sum is written out.</summary>
    public int Length => Math.Max(_places, (int)(_digits.GetBitLength() / 3));

    /// <summary>Parses a JSON number. Returns null unless it <see cref="ExactNumber.CanBeAdded"/>.</summary>
    public static ExactSum? Parse(ReadOnlySpan<byte> text)
    {
        if (ParseShort(text) is { } usual)
        {
            return usual;
        }

        var number = new ExactNumber(text.ToArray());
        return number.CanBeAdded ? default(ExactSum).Plus(number) : null;
    }

    /// <param name="number">A number that <see cref="ExactNumber.CanBeAdded"/>.</param>
    public ExactSum Plus(in ExactNumber number)
    {
        var places = (int)number.Places;
        var digits = number.Sign == 0 ? BigInteger.Zero : AppendZeros(ReadDigits(number), places + (int)number.Scale);
        return Plus(new ExactSum(digits, places));
    }

    public ExactSum Plus(in ExactSum other)
    {
        var places = Math.Max(_places, other._places);
        return new(DigitsWith(places) + other.DigitsWith(places), places);
    }

    public ExactSum Times(long factor) => new(_digits * factor, _places);

    /// <summary>Returns the product, with more decimal places only if it needs them; null if it has too many digits.</summary>
    public ExactSum? MultiplyBy(in ExactSum factor)
    {
        var digits = _digits * factor._digits;
        var places = _places + factor._places;
        for (; places > _places && (digits % 10).IsZero; places--)
        {
            digits /= 10;
        }

        return places <= ExactNumber.MaxAddedDigits && new ExactSum(digits, places) is { CanBeAdded: true } product ? product : null;
    }

    public int CompareTo(in ExactSum other)
    {
        var places = Math.Max(_places, other._places);
        return DigitsWith(places).CompareTo(other.DigitsWith(places));
    }

    /// <summary>Returns the quotient with more decimal places, rounded half away from zero.</summary>
    public ExactSum DivideBy(long divisor, int morePlaces)
    {
        var doubled = 2 * AppendZeros(_digits, morePlaces);
        return new((doubled + (_digits.Sign * divisor)) / (2 * divisor), _places + morePlaces);
    }

    /// <summary>The sum as JSON, without an exponent.</summary>
    public override string ToString()
    {
        var text = BigInteger.Abs(_digits).ToString(CultureInfo.InvariantCulture).PadLeft(_places + 1, '0');
        var sign = _digits.Sign < 0 ? "-" : "";
        return _places == 0 ? sign + text : $"{sign}{text[..^_places]}.{text[^_places..]}";
    }

    private BigInteger DigitsWith(int places) => AppendZeros(_digits, places - _places);

    /// <summary>Returns null if the number has an exponent, or may not fit into 64 bits.</summary>
    private static ExactSum? ParseShort(ReadOnlySpan<byte> text)
    {
        if (text.Length > DigitsOfLong)
        {
            return null;
        }

        var isNegative = text[0] == '-';
        var digits = 0L;
        var places = 0;
        for (var i = isNegative ? 1 : 0; i < text.Length; i++)
        {
            if (char.IsAsciiDigit((char)text[i]))
            {
                digits = (digits * 10) + (text[i] - '0');
            }
            else if (text[i] == '.')
            {
                places = text.Length - i - 1;
            }
            else
            {
                return null;
            }
        }

        return new(isNegative ? -digits : digits, places);
    }

    private static BigInteger AppendZeros(BigInteger digits, int count) => count == 0 ? digits : digits * PowersOfTen[count];

    /// <summary>Returns the number's digits as an integer with its sign.</summary>
    private static BigInteger ReadDigits(in ExactNumber number)
    {
        if (number.DigitCount > DigitsOfLong)
        {
            var text = Encoding.ASCII.GetString(number.Digits).Replace(".", "", StringComparison.Ordinal);
            return number.Sign * BigInteger.Parse(text, CultureInfo.InvariantCulture);
        }

        var integer = 0L;
        foreach (var digit in number.Digits)
        {
            if (digit != '.')
            {
                integer = (integer * 10) + (digit - '0');
            }
        }

        return number.Sign * integer;
    }

    private static BigInteger[] ComputePowersOfTen(int maxExponent)
    {
        var powers = new BigInteger[maxExponent + 1];
        powers[0] = BigInteger.One;
        for (var exponent = 1; exponent <= maxExponent; exponent++)
        {
            powers[exponent] = powers[exponent - 1] * 10;
        }

        return powers;
    }
}
