namespace RestReplicas.Model.Aggregations;

/// <summary>The rows with the same values, and their totals.</summary>
/// <param name="key">The keys of the values, joined as in an index (<see cref="IndexKey"/>).</param>
/// <param name="paths">The number of values.</param>
/// <param name="writtenNumbers">For each value that is a number, the text that it had first; null if none is.</param>
public sealed class AggregationGroup(byte[] key, int paths, byte[]?[]? writtenNumbers, int numbers)
{
    private readonly NumberTotals[] _numbers = numbers == 0 ? [] : new NumberTotals[numbers];

    /// <summary>Bytes that sort like the values.</summary>
    public ReadOnlySpan<byte> Key => key;

    public Span<NumberTotals> Numbers => _numbers;

    public long Count { get; set; }

    /// <summary>The key of one of the values (<see cref="ValueKey"/>).</summary>
    public ReadOnlySpan<byte> KeyAt(int path)
    {
        var rest = IndexKey.SkipParts(key, path);
        return path == paths - 1 ? rest : IndexKey.FirstPart(rest);
    }

    public void WriteValue(int path, Utf8JsonWriter json)
    {
        var value = KeyAt(path);
        switch ((ValueKey.Kind)value[0])
        {
            case ValueKey.Kind.String:
                json.WriteStringValue(ValueKey.TextOf(value));
                break;
            case ValueKey.Kind.Number:
                json.WriteRawValue(writtenNumbers![path], skipInputValidation: true);
                break;
            case ValueKey.Kind.Null:
                json.WriteNullValue();
                break;
            case var kind:
                json.WriteBooleanValue(kind == ValueKey.Kind.True);
                break;
        }
    }
}
