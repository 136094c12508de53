using System.Numerics;

namespace RestReplicas.Model.Json;

/// <summary>
/// Writes values so that two have the same bytes exactly if JSON Schema calls them equal: 1 equals 1.0, and members have no order.
/// </summary>
internal sealed class CanonicalWriter(JsonTree tree, WorkBudget budget) : IDisposable
{
    private const int ValueCost = 40;
    private const int NumberCost = 50;
    private const int ComparisonCost = 40;

    private byte[] _bytes = [];
    private int _length;
    private Comparison<int>? _byName;

    /// <summary>
    /// Whether a number with an exponent beyond 32 bits equals only the same text. The value of such a number takes quadratic time.
    /// </summary>
    public bool ComparesLongExponentsAsText { get; init; }

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    public void Clear() => _length = 0;

    /// <summary>Returns the bytes of one value. They are valid until the next call.</summary>
    public ReadOnlySpan<byte> Write(int value)
    {
        Clear();
        Append(value);
        return Written;
    }

    public void Append(int value)
    {
        if (!budget.TryEnter(ValueCost))
        {
            return;
        }

        var type = tree.TypeOf(value);
        AppendByte((byte)type);
        switch (type)
        {
            case JsonTypes.Object:
                AppendMembers(value);
                break;
            case JsonTypes.Array:
                AppendItems(value);
                break;
            case JsonTypes.Number:
                AppendNumber(value);
                break;
            default:
                AppendText(tree.TextOf(value));
                break;
        }

        budget.Leave();
    }

    public void Dispose() => Pooled.Return(ref _bytes);

    private void AppendItems(int array)
    {
        AppendInteger(tree.CountOf(array));
        for (var items = tree.ChildrenOf(array); !budget.IsSpent && items.MoveNext();)
        {
            Append(items.Current);
        }
    }

    private void AppendMembers(int value)
    {
        var count = tree.CountOf(value);
        var buffer = ArrayPool<int>.Shared.Rent(count);
        var names = buffer.AsSpan(0, count);
        var costOfRound = 0L;
        var filled = 0;
        foreach (var name in tree.ChildrenOf(value))
        {
            names[filled++] = name;
            costOfRound += ComparisonCost + (tree.TextOf(name).Length / 8);
        }

        if (budget.Spend(costOfRound * (BitOperations.Log2((uint)count) + 1)))
        {
            names.Sort(_byName ??= (left, right) => tree.TextOf(left).SequenceCompareTo(tree.TextOf(right)));
        }

        AppendInteger(count);
        for (var next = 0; next < count && !budget.IsSpent; next++)
        {
            AppendText(tree.TextOf(names[next]));
            Append(names[next] + 1);
        }

        ArrayPool<int>.Shared.Return(buffer);
    }

    private void AppendNumber(int value)
    {
        var number = tree.NumberOf(value);
        long length = number.Text.Length;
        if (!budget.Spend(NumberCost + (2 * length * ExactNumber.ByteCost)))
        {
            return;
        }

        if (ComparesLongExponentsAsText && number.HasLongExponent)
        {
            AppendInteger(int.MinValue); // no number has this count of digits
            AppendText(number.Text);
            return;
        }

        AppendInteger(number.Sign * number.DigitCount);
        foreach (var digit in number.Digits)
        {
            if (digit != '.')
            {
                AppendByte(digit);
            }
        }

        if (!number.IsClamped)
        {
            AppendInteger(number.Magnitude);
        }
        else if (budget.Spend(length * length))
        {
            AppendInteger(number.ComputeExactMagnitude());
        }
    }

    private void AppendText(ReadOnlySpan<byte> text)
    {
        if (!budget.Spend(text.Length))
        {
            return;
        }

        AppendInteger(text.Length);
        Pooled.Reserve(ref _bytes, _length + text.Length);
        text.CopyTo(_bytes.AsSpan(_length));
        _length += text.Length;
    }

    /// <summary>Signed LEB128, which gives an integer the same bytes in every type.</summary>
    private void AppendInteger<T>(T integer)
        where T : IBinaryInteger<T>
    {
        var sevenBits = T.CreateTruncating(0x7F);
        while (integer >> 6 != T.Zero && integer >> 6 != T.AllBitsSet)
        {
            AppendByte((byte)(byte.CreateTruncating(integer & sevenBits) | 0x80));
            integer >>= 7;
        }

        AppendByte(byte.CreateTruncating(integer & sevenBits));
    }

    private void AppendByte(byte unit)
    {
        Pooled.Reserve(ref _bytes, _length + 1);
        _bytes[_length++] = unit;
    }
}
