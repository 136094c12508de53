namespace RestReplicas.Documents.Json;

/// <summary>
/// Compares JSON values as RFC 6902 §4.6 requires: strings by characters, arrays in order, objects in any order, and numbers
/// by their exact value. <c>1</c>, <c>1.0</c> and <c>10e-1</c> are equal.
/// </summary>
public static class JsonEquality
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1024 };

    public static bool AreEqual(RawJsonValue one, RawJsonValue other) => one.Kind == other.Kind && AreEqual(Parse(one), Parse(other));

    private static bool AreEqual(JsonElement one, JsonElement other) => one.ValueKind == other.ValueKind && one.ValueKind switch
    {
        JsonValueKind.Array => one.GetArrayLength() == other.GetArrayLength()
            && one.EnumerateArray().Zip(other.EnumerateArray()).All(pair => AreEqual(pair.First, pair.Second)),
        JsonValueKind.Object => one.GetPropertyCount() == other.GetPropertyCount()
            && Sort(one).Zip(Sort(other)).All(pair => pair.First.Name == pair.Second.Name && AreEqual(pair.First.Value, pair.Second.Value)),
        _ => AreEqualScalars(one, other),
    };

    private static bool AreEqualScalars(JsonElement one, JsonElement other)
    {
        try
        {
            return JsonMarshal.GetRawUtf8Value(one).SequenceEqual(JsonMarshal.GetRawUtf8Value(other)) || JsonElement.DeepEquals(one, other);
        }
        catch (ArgumentOutOfRangeException)
        {
            return false; // numbers with an exponent beyond 32 bits are equal only if their text is
        }
    }

    private static IEnumerable<JsonProperty> Sort(JsonElement value) =>
        value.EnumerateObject().OrderBy(member => member.Name, StringComparer.Ordinal);

    private static JsonElement Parse(RawJsonValue value) => JsonElement.Parse((value.IsEdited ? value.ToBytes() : value.Text).Span, Deep);
}
