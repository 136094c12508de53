using System.Numerics;
using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>minimum</c>, <c>maximum</c> and their exclusive forms.</summary>
internal sealed class BoundKeyword(ExactNumber bound, bool isMinimum, bool isExclusive) : Assertion(JsonTypes.Number)
{
    protected override bool Holds(Evaluation run, int value)
    {
        var order = run.ReadNumber(value).CompareTo(bound);
        return order == 0 ? !isExclusive : (order > 0) == isMinimum;
    }

    protected override string Describe(Evaluation run, int value)
    {
        var relation = (isMinimum, isExclusive) switch
        {
            (true, false) => "at least",
            (true, true) => "greater than",
            (false, false) => "at most",
            (false, true) => "less than",
        };
        return $"The number must be {relation} {Wording.Shorten(bound.Text)}.";
    }
}

/// <summary><c>multipleOf</c>, in time that is linear in the digits of the value, whatever its exponent is.</summary>
internal sealed class MultipleOfKeyword(ExactNumber divisor) : Assertion(JsonTypes.Number)
{
    public const int MaxDigits = 100;

    /// <summary>Ten times a remainder of so many digits fits into 64 bits.</summary>
    private const int MaxSmallDigits = 18;

    private const int SmallDigitCost = 12;
    private const int LargeDigitCost = 450;

    private readonly BigInteger _modulus = BigInteger.Parse(
        Encoding.ASCII.GetString(divisor.Digits).Replace(".", "", StringComparison.Ordinal), CultureInfo.InvariantCulture);

    protected override bool Holds(Evaluation run, int value)
    {
        var number = run.ReadNumber(value);
        if (number.Sign == 0)
        {
            return true;
        }

        // The last digit is not zero, and no multiple has such a digit to the right of the divisor's.
        if (number.Scale < divisor.Scale)
        {
            return false;
        }

        // Trailing zeros only supply the factors 2 and 5, of which the modulus has fewer than four for each digit.
        var zeros = (int)Math.Min(number.Scale - divisor.Scale, 4 * divisor.DigitCount);
        long steps = number.DigitCount + zeros;
        return divisor.DigitCount <= MaxSmallDigits
            ? run.Budget.Spend(steps * SmallDigitCost) && Divides((ulong)_modulus, number.Digits, zeros)
            : run.Budget.Spend(steps * LargeDigitCost) && Divides(_modulus, number.Digits, zeros);
    }

    protected override string Describe(Evaluation run, int value) => $"The number must be a multiple of {Wording.Shorten(divisor.Text)}.";

    private static bool Divides<T>(T modulus, ReadOnlySpan<byte> digits, int zeros)
        where T : IBinaryInteger<T>
    {
        var ten = T.CreateTruncating(10);
        var remainder = T.Zero;
        foreach (var digit in digits)
        {
            if (digit != '.')
            {
                remainder = ((remainder * ten) + T.CreateTruncating(digit - '0')) % modulus;
            }
        }

        for (var appended = 0; appended < zeros; appended++)
        {
            remainder = remainder * ten % modulus;
        }

        return T.IsZero(remainder);
    }
}
