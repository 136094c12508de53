using System.Numerics;

namespace RestReplicas.Model.Json;

/// <summary>A JSON number of any size and precision: <c>Sign × 0.Digits × 10^Magnitude</c>. It refers to its text.</summary>
internal readonly struct ExactNumber
{
    /// <summary>The cost of parsing a byte of a number, and of comparing it.</summary>
    public const int ByteCost = 3;

    /// <summary>The limits of a schema stay below this magnitude, so comparing them with a clamped exponent is exact.</summary>
    public const long MaxSchemaMagnitude = 1_000_000_000_000_000;

    /// <summary>The most digits before the point, and the most after it, of a number that is added. Every double fits.</summary>
    public const int MaxAddedDigits = 400;

    private const long ClampedExponent = 100 * MaxSchemaMagnitude;

    private readonly ReadOnlyMemory<byte> _text;
    private readonly int _firstDigit;
    private readonly int _endOfDigits;
    private readonly int _point;
    private readonly int _endOfMantissa;
    private readonly long _exponent;

    public ExactNumber(ReadOnlyMemory<byte> text)
    {
        _text = text;
        var span = text.Span;
        var exponentMark = span.IndexOfAny("eE"u8);
        var mantissa = exponentMark < 0 ? span : span[..exponentMark];
        var point = mantissa.IndexOf((byte)'.');
        _point = point < 0 ? mantissa.Length : point;
        _endOfMantissa = mantissa.Length;
        _exponent = exponentMark < 0 ? 0 : ParseExponent(span[(exponentMark + 1)..]);
        _endOfDigits = mantissa.LastIndexOfAnyInRange((byte)'1', (byte)'9') + 1;
        if (_endOfDigits == 0)
        {
            return;
        }

        _firstDigit = mantissa.IndexOfAnyInRange((byte)'1', (byte)'9');
        Sign = span[0] == '-' ? -1 : 1;
        DigitCount = _endOfDigits - _firstDigit - (_firstDigit < _point && _point < _endOfDigits ? 1 : 0);
        Magnitude = _exponent + _point - _firstDigit + (_point < _firstDigit ? 1 : 0);
    }

    public int Sign { get; }

    public long Magnitude { get; }

    /// <summary>The digits from the first to the last that is not zero. The decimal point may be among them.</summary>
    public ReadOnlySpan<byte> Digits => _text.Span[_firstDigit.._endOfDigits];

    public int DigitCount { get; }

    /// <summary>The power of ten of the last digit.</summary>
    public long Scale => Magnitude - DigitCount;

    public bool IsInteger => Scale >= 0;

    /// <summary>Whether the exponent is too long for <see cref="Magnitude"/> to be exact.</summary>
    public bool IsClamped => Sign != 0 && Math.Abs(_exponent) == ClampedExponent;

    /// <summary>Whether the exponent, as it is written, does not fit into 32 bits.</summary>
    public bool HasLongExponent => _exponent is < int.MinValue or > int.MaxValue;

    /// <summary>The digits after the point when the number is written without an exponent, with the zeros at their end.</summary>
    public long Places => Math.Max(0, Math.Max(0, _endOfMantissa - _point - 1) - _exponent);

    /// <summary>Whether the number, as it is written, is within <see cref="MaxAddedDigits"/>.</summary>
    public bool CanBeAdded => Places <= MaxAddedDigits && _point - (Text[0] == '-' ? 1 : 0) + _exponent <= MaxAddedDigits;

    public ReadOnlySpan<byte> Text => _text.Span;

    /// <summary>Returns the magnitude of a clamped number. It takes quadratic time.</summary>
    public BigInteger ComputeExactMagnitude()
    {
        var exponent = BigInteger.Parse(Encoding.ASCII.GetString(Text[(_endOfMantissa + 1)..]), CultureInfo.InvariantCulture);
        return exponent + (Magnitude - _exponent);
    }

    public int CompareTo(in ExactNumber other)
    {
        if (Sign != other.Sign)
        {
            return Sign.CompareTo(other.Sign);
        }

        return Sign * (Magnitude == other.Magnitude ? CompareDigits(other) : Magnitude.CompareTo(other.Magnitude));
    }

    private int CompareDigits(in ExactNumber other)
    {
        var left = Digits;
        var right = other.Digits;
        for (int leftAt = 0, rightAt = 0; leftAt < left.Length && rightAt < right.Length; leftAt++, rightAt++)
        {
            leftAt += left[leftAt] == '.' ? 1 : 0;
            rightAt += right[rightAt] == '.' ? 1 : 0;
            if (left[leftAt] != right[rightAt])
            {
                return left[leftAt].CompareTo(right[rightAt]);
            }
        }

        return DigitCount.CompareTo(other.DigitCount);
    }

    private static long ParseExponent(ReadOnlySpan<byte> text)
    {
        var exponent = 0L;
        foreach (var digit in text.TrimStart("+-"u8))
        {
            exponent = Math.Min((exponent * 10) + (digit - '0'), ClampedExponent);
        }

        return text[0] == '-' ? -exponent : exponent;
    }
}
