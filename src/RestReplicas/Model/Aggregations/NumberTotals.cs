using RestReplicas.Model.Json;

namespace RestReplicas.Model.Aggregations;

/// <summary>The exact sum, the average, the minimum and the maximum of numbers. A struct, because there may be millions.</summary>
public struct NumberTotals
{
    /// <summary>The memory for totals of ordinary numbers, in bytes.</summary>
    internal const int MinBytes = 100;

    /// <summary>An average has up to this many decimal places more than the numbers.</summary>
    private const int AveragePlaces = 16;

    /// <summary>A response has up to four totals without an exponent, and they are also kept in binary.</summary>
    private const int BytesPerDigit = 5;

    private ExactSum _sum;
    private ExactSum _minimum;
    private ExactSum _maximum;

    /// <summary>The approximate bytes that long numbers need beyond <see cref="MinBytes"/>. It never shrinks.</summary>
    public int ExtraBytes { readonly get; private set; }

    /// <summary>The number of values that were added.</summary>
    public long Count { readonly get; private set; }

    /// <summary>The least number as JSON, without an exponent. <see cref="Count"/> must not be 0.</summary>
    public readonly string Minimum => _minimum.ToString();

    /// <summary>The greatest number as JSON, without an exponent. <see cref="Count"/> must not be 0.</summary>
    public readonly string Maximum => _maximum.ToString();

    /// <summary>The sum as JSON, with as many decimal places as the numbers have.</summary>
    public readonly string Sum => _sum.ToString();

    /// <summary>The mean as JSON, rounded half away from zero, without zeros at its end. <see cref="Count"/> must not be 0.</summary>
    public readonly string Average => _sum.DivideBy(Count, AveragePlaces).ToString().TrimEnd('0').TrimEnd('.');

    /// <summary>Adds a number, unless it is missing or has more digits than <c>increment</c> takes.</summary>
    /// <param name="text">As JSON; empty if there is no number.</param>
    public void Add(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || ExactSum.Parse(text) is not { } number)
        {
            return;
        }

        // Equal numbers may differ in their decimal places. The minimum is the last of them, and the maximum the first.
        if (Count == 0)
        {
            _minimum = number;
            _maximum = number;
        }
        else if (number.CompareTo(_maximum) > 0)
        {
            _maximum = number;
        }
        else if (number.CompareTo(_minimum) <= 0)
        {
            _minimum = number;
        }

        _sum = _sum.Plus(number);
        Count++;
        ExtraBytes = Math.Max(ExtraBytes, (BytesPerDigit * _sum.Length) - MinBytes);
    }

    /// <summary>Returns a total as JSON; null if it needs a number, and there is none.</summary>
    public readonly string? TextOf(GroupField total) => total switch
    {
        GroupField.Sum => Sum,
        _ when Count == 0 => null,
        GroupField.Min => Minimum,
        GroupField.Max => Maximum,
        _ => Average,
    };

    /// <summary>Compares one of the totals. A missing total comes first.</summary>
    public readonly int Compare(GroupField total, in NumberTotals other) => total switch
    {
        GroupField.Sum => _sum.CompareTo(other._sum),
        _ when Count == 0 || other.Count == 0 => Count.CompareTo(other.Count),
        GroupField.Min => _minimum.CompareTo(other._minimum),
        GroupField.Max => _maximum.CompareTo(other._maximum),
        _ => _sum.Times(other.Count).CompareTo(other._sum.Times(Count)),
    };
}
