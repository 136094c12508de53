namespace RestReplicas.Model.Json;

/// <summary>A value as it was written. It refers to the original text, so it stays valid when its tree is disposed.</summary>
/// <param name="Depth">The number of nested objects and arrays, including this one; 0 for other values.</param>
public readonly record struct JsonSlice(ReadOnlyMemory<byte> Text, int Depth)
{
    public static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    public JsonValueKind Kind => KindOf(Text.Span);

    /// <param name="json">Valid JSON.</param>
    public static JsonValueKind KindOf(ReadOnlySpan<byte> json) => json[0] switch
    {
        (byte)'{' => JsonValueKind.Object,
        (byte)'[' => JsonValueKind.Array,
        (byte)'"' => JsonValueKind.String,
        (byte)'t' => JsonValueKind.True,
        (byte)'f' => JsonValueKind.False,
        (byte)'n' => JsonValueKind.Null,
        <= (byte)' ' => KindOf(json.TrimStart(WhiteSpace)),
        _ => JsonValueKind.Number,
    };
}
