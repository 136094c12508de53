namespace RestReplicas.Client.Json;

/// <summary>
/// The position of a document in the body of an answer, so that the document is parsed only once, or never if returned as bytes.
/// </summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct JsonRange(int Start, int End)
{
    public ReadOnlySpan<byte> Of(ReadOnlyMemory<byte> body) => body.Span[Start..End];

    internal sealed class Converter : JsonConverter<JsonRange>
    {
        public override JsonRange Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            return new(start, (int)reader.BytesConsumed);
        }

        public override void Write(Utf8JsonWriter writer, JsonRange value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }
}
