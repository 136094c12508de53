namespace RestReplicas.Model.Json;

/// <summary>Parts of messages. Each is short, however long the value is that it names.</summary>
internal static class Wording
{
    public const int MaxListed = 10;

    private const int MaxBytes = 60;

    private static readonly (JsonTypes Type, string Noun)[] Nouns =
    [
        (JsonTypes.Object, "an object"), (JsonTypes.Array, "an array"), (JsonTypes.String, "a string"), (JsonTypes.Number, "a number"),
        (JsonTypes.Integer, "an integer"), (JsonTypes.Boolean, "a boolean"), (JsonTypes.Null, "null"),
    ];

    public static string Shorten(ReadOnlySpan<byte> text)
    {
        if (text.Length <= MaxBytes)
        {
            return Encoding.UTF8.GetString(text);
        }

        var end = MaxBytes + 1;
        Utf8Text.ReadBackward(text, ref end);
        return Encoding.UTF8.GetString(text[..end]) + "…";
    }

    public static string Quote(ReadOnlySpan<byte> text) => $"\"{Shorten(text)}\"";

    public static string Value(JsonTree tree, int value) => tree.TypeOf(value) switch
    {
        JsonTypes.Object => "the object in the schema",
        JsonTypes.Array => "the array in the schema",
        JsonTypes.String => Quote(tree.TextOf(value)),
        _ => Shorten(tree.TextOf(value)),
    };

    public static string Types(JsonTypes types) =>
        Alternatives(Nouns.Where(entry => types.HasFlag(entry.Type)).Select(entry => entry.Noun));

    /// <summary>Returns "a, b or c".</summary>
    public static string Alternatives(IEnumerable<string> alternatives)
    {
        var listed = alternatives.Distinct().Take(MaxListed + 1).ToList();
        if (listed.Count > MaxListed)
        {
            listed[^1] = "another value that the schema lists";
        }

        return listed.Count < 2 ? string.Concat(listed) : $"{string.Join(", ", listed[..^1])} or {listed[^1]}";
    }

    /// <summary>Returns "1 item" or "2 items".</summary>
    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
