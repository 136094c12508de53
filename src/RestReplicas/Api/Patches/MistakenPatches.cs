using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Recognizes objects that were meant as instructions. A merge patch would store them as fields of each document.</summary>
internal static class MistakenPatches
{
    public const string InOperations = "To store such a field, use a JSON Patch with an 'add' for it.";

    private const string NeedsArray =
        """A JSON Patch is an array, even with one operation: [{"op": "increment", "path": "/total", "value": 1}]. """
        + "An object would be stored as fields.";

    private const string Nameless =
        "The patch would store a field without a name. In double quotes, a shell replaces an operator such as $inc with nothing, "
        + "so put the JSON in single quotes.";

    private static readonly string[] OperationFields = ["op", "path", "from", "value"];

    /// <summary>Names of objects in JSON Schema and in Extended JSON, which are no misspelt operators.</summary>
    private static readonly string[] DataNames =
        ["$defs", "$vocabulary", "$binary", "$date", "$dbPointer", "$regularExpression", "$timestamp"];

    /// <summary>
    /// Whether an object is an update. A null does not count: it removes the field, which repairs a document that has stored an operator.
    /// Beside an operator with an object, other names with $ are misspelt operators.
    /// </summary>
    public static bool IsUpdate(ReadOnlyMemory<byte> json)
    {
        using var patch = ParseFirstFields(json);
        var names = NamesOf(patch);
        if (names.TrueForAll(UpdateOperators.Names.Contains))
        {
            return names.Exists(name => patch[name]?.Kind != JsonValueKind.Null);
        }

        return names.TrueForAll(name => name.StartsWith('$'))
            && names.Exists(name => UpdateOperators.Names.Contains(name) && patch[name]?.Kind == JsonValueKind.Object);
    }

    /// <summary>Returns why an object is refused as a merge patch; null if it is accepted, or the JSON is not an object.</summary>
    /// <param name="placeOfUpdate">The place of an update in the request, such as "the body".</param>
    /// <param name="mayBeUsersValue">Whether clients have no way to send it literally, so that nested fields may lack a name.</param>
    public static string? Explain(ReadOnlyMemory<byte> json, string placeOfUpdate, bool mayBeUsersValue = true)
    {
        if (JsonSlice.KindOf(json.Span) != JsonValueKind.Object)
        {
            return null;
        }

        using var patch = ParseFirstFields(json);
        if (NamesOf(patch).TrueForAll(OperationFields.Contains) && JsonPatch.IsOperation(patch.SliceOf(JsonTree.Root)))
        {
            return NeedsArray;
        }

        return FindInstruction(json.Span, mayBeUsersValue) switch
        {
            null => null,
            "" => Nameless,
            var name when UpdateOperators.Names.Contains(name) =>
                $"The patch would store {name} as a field, and not apply it. In an update, {placeOfUpdate} has only operators, with the "
                + """fields inside them: {"$inc": {"points": 5}, "$set": {"status": "paid"}}.""",
            var name => $"The patch would store {Wording.Shorten(Encoding.UTF8.GetBytes(name))} as a field. No operator has that name.",
        };
    }

    /// <summary>Explains an object that only resembles an operation of a JSON Patch. This is for <c>_patch</c>.</summary>
    public static string? ExplainLikelyOperation(EditableValue merge) =>
        merge["op"] is { Kind: JsonValueKind.String } && merge["path"]?.Text.Span.StartsWith("\"/"u8) == true ? NeedsArray : null;

    /// <summary>Parses one field more than there are operators. No name occurs twice, so that finds any ordinary field.</summary>
    private static JsonTree ParseFirstFields(ReadOnlyMemory<byte> json) => JsonTree.ParseTop(json, UpdateOperators.Names.Length + 1);

    private static List<string> NamesOf(JsonTree patch) => patch.ChildrenOf(JsonTree.Root).ToList().ConvertAll(patch.StringOf);

    /// <summary>Returns the name of a stored field that is empty or an operator, even a misspelt one.</summary>
    private static string? FindInstruction(ReadOnlySpan<byte> json, bool mayBeUsersValue)
    {
        if (!UpdateOperators.MayBeIn(json) && json.IndexOf("\"\""u8) < 0)
        {
            return null;
        }

        var reader = new Utf8JsonReader(json, ValueKey.Deep);
        while (reader.Read())
        {
            if (reader is not { TokenType: JsonTokenType.PropertyName, ValueSpan: [] or [(byte)'$' or (byte)'\\', ..] })
            {
                continue;
            }

            var name = reader.GetString()!;
            reader.Read();
            var isPlaceOfOperator = reader is { CurrentDepth: 1, TokenType: JsonTokenType.StartObject };
            var isMisspelt = name is "$incr" or "$increment" || (isPlaceOfOperator && name.StartsWith('$') && !DataNames.Contains(name));
            var isLost = name is "" && (reader.CurrentDepth == 1 || !mayBeUsersValue);
            if (reader.TokenType != JsonTokenType.Null && (isLost || UpdateOperators.Names.Contains(name) || isMisspelt))
            {
                return name;
            }
        }

        return null;
    }
}
