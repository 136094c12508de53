using System.Text.Encodings.Web;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Lays out JSON for people.</summary>
internal static class JsonLayout
{
    /// <summary>The length up to which JSON stands on one line.</summary>
    private const int LineLength = 120;

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Format(string json) => Format(JsonNode.Parse(json), indent: "");

    /// <summary>Breaks only those objects and arrays into lines that are too long for one.</summary>
    private static string Format(JsonNode? node, string indent)
    {
        var compact = node?.ToJsonString(Compact) ?? "null";
        var inner = $"{indent}  ";
        return node switch
        {
            _ when indent.Length + compact.Length <= LineLength => compact,
            JsonObject fields => Enclose('{', fields.Select(pair => $"\"{pair.Key}\": {Format(pair.Value, inner)}"), '}'),
            JsonArray elements => Enclose('[', elements.Select(element => Format(element, inner)), ']'),
            _ => compact,
        };

        string Enclose(char open, IEnumerable<string> items, char close) =>
            $"{open}\n{inner}{string.Join($",\n{inner}", items)}\n{indent}{close}";
    }
}
