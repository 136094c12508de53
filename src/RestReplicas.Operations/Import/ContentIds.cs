using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import;

/// <summary>
/// Makes the ids of documents from their content, so that the same file gives the same ids again, whatever the order of the members. Equal
/// records, such as two sales of the same thing, stay separate documents: the second one gets an id that ends with -2.
/// </summary>
internal sealed class ContentIds
{
    private const int IdBytes = 12;

    /// <summary>How often each content has occurred, by the beginning of its hash. Needs about 30 bytes a record.</summary>
    private readonly Dictionary<ulong, int> _counts = [];
    private readonly ArrayBufferWriter<byte> _canonical = new(4096);

    /// <param name="document">Valid JSON.</param>
    public string Next(ReadOnlyMemory<byte> document)
    {
        _canonical.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(_canonical, ReadableJson.Options))
        using (var parsed = JsonDocument.Parse(document, ReadableJson.Document))
        {
            WriteSorted(parsed.RootElement, json);
        }

        var hash = SHA256.HashData(_canonical.WrittenSpan);
        var count = ++CollectionsMarshal.GetValueRefOrAddDefault(_counts, BitConverter.ToUInt64(hash), out _);
        return Convert.ToHexStringLower(hash, 0, IdBytes) + (count > 1 ? $"-{count}" : "");
    }

    private static void WriteSorted(JsonElement value, Utf8JsonWriter json)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                json.WriteStartObject();
                foreach (var member in value.EnumerateObject().OrderBy(m => m.Name, StringComparer.Ordinal))
                {
                    json.WritePropertyName(member.Name);
                    WriteSorted(member.Value, json);
                }

                json.WriteEndObject();
                break;
            case JsonValueKind.Array:
                json.WriteStartArray();
                foreach (var element in value.EnumerateArray())
                {
                    WriteSorted(element, json);
                }

                json.WriteEndArray();
                break;
            default:
                value.WriteTo(json);
                break;
        }
    }
}
