using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Recognizes objects that were meant as instructions. A merge patch would store them as fields of each document.</summary>
internal static class MistakenPatches
{
    private const string NeedsArray =
        """A JSON Patch is an array, even with one operation: [{"op": "increment", "path": "/total", "value": 1}]. """
        + "An object would be stored as fields.";

    private static readonly string[] OperationFields = ["op", "path", "from", "value"];

    /// <summary>
    /// The names of update operators. Other names that begin with $, such as <c>$type</c> and <c>$schema</c>, are ordinary fields.
    /// </summary>
    public static readonly string[] UpdateOperators =
    [
        "$set", "$unset", "$inc", "$mul", "$min", "$max", "$rename", "$currentDate", "$setOnInsert", "$push", "$pop", "$pull", "$pullAll",
        "$addToSet", "$bit",
    ];

    /// <summary>
    /// Returns what to write in place of exactly one valid operation, or of an object with only update operators; null for other JSON.
    /// </summary>
    public static string? ExplainCertain(ReadOnlyMemory<byte> json)
    {
        if (JsonSlice.KindOf(json.Span) != JsonValueKind.Object)
        {
            return null;
        }

        using var patch = ParseFirstFields(json);
        var names = NamesOf(patch);
        if (FindOperator(patch, names) is { } stored)
        {
            return HasNoOperators(stored);
        }

        var isOperation = names.TrueForAll(OperationFields.Contains) && JsonPatch.IsOperation(patch.SliceOf(JsonTree.Root));
        return isOperation ? NeedsArray : null;
    }

    /// <summary>Whether an object has only update operators, supported or not.</summary>
    public static bool IsUpdate(ReadOnlyMemory<byte> json)
    {
        using var patch = ParseFirstFields(json);
        return FindOperator(patch, NamesOf(patch)) is not null;
    }

    /// <summary>
    /// Also explains an object that only resembles instructions. This is for <c>_patch</c>, where no released program sends one as data.
    /// </summary>
    public static string? ExplainLikely(EditableValue merge)
    {
        var stored = merge.Members.Where(member => member.Value.Kind != JsonValueKind.Null).Select(member => member.Name);
        if (stored.FirstOrDefault(UpdateOperators.Contains) is { } name)
        {
            return HasNoOperators(name);
        }

        var isOperation = merge["op"] is { Kind: JsonValueKind.String } && merge["path"]?.Text.Span.StartsWith("\"/"u8) == true;
        return isOperation ? NeedsArray : null;
    }

    /// <summary>
    /// Parses one field more than there are operators. No name occurs twice, so that is enough to find an ordinary field.
    /// </summary>
    private static JsonTree ParseFirstFields(ReadOnlyMemory<byte> json) => JsonTree.ParseTop(json, UpdateOperators.Length + 1);

    private static List<string> NamesOf(JsonTree patch) => patch.ChildrenOf(JsonTree.Root).ToList().ConvertAll(patch.StringOf);

    /// <summary>
    /// Finds an update operator in a merge patch. Skips nulls: a null removes the field, which repairs a document that has stored an
    /// operator. Beside an operator with an object, other names with $ are misspelt operators.
    /// </summary>
    private static string? FindOperator(JsonTree patch, List<string> names)
    {
        if (names.TrueForAll(UpdateOperators.Contains))
        {
            return names.Find(name => patch[name]?.Kind != JsonValueKind.Null);
        }

        return names.TrueForAll(name => name.StartsWith('$'))
            ? names.Find(name => UpdateOperators.Contains(name) && patch[name]?.Kind == JsonValueKind.Object)
            : null;
    }

    private static string HasNoOperators(string name) =>
        $"An object in 'patch' is a merge patch, which would store {name} as a field. "
        + """Send operators in 'update' instead: "update": {"$set": {"status": "paid"}}.""";
}
