using RestReplicas.Documents.Patches;
using RestReplicas.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Recognizes objects that were meant as instructions. A merge patch would store them as fields of each document.</summary>
internal static class MistakenPatches
{
    private const string NeedsArray =
        """A JSON Patch is an array, even with one operation: [{"op": "increment", "path": "/total", "value": 1}]. """
        + "An object would be stored as fields.";

    private static readonly string[] OperationFields = ["op", "path", "from", "value"];

    /// <summary>Other names that begin with $, such as <c>$type</c> and <c>$schema</c>, are ordinary fields.</summary>
    private static readonly string[] UpdateOperators =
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

        // No name occurs twice, so an object with more fields has an ordinary one among these.
        using var patch = JsonTree.ParseTop(json, UpdateOperators.Length + 1);
        var names = patch.ChildrenOf(JsonTree.Root).ToList().ConvertAll(patch.StringOf);
        if (names.TrueForAll(UpdateOperators.Contains))
        {
            // A null removes the field, which repairs a document that has stored an operator.
            var stored = names.Find(name => patch[name]?.Kind != JsonValueKind.Null);
            return stored is null ? null : HasNoOperators(stored);
        }

        var isOperation = names.TrueForAll(OperationFields.Contains) && JsonPatch.IsOperation(patch.SliceOf(JsonTree.Root));
        return isOperation ? NeedsArray : null;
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

    private static string HasNoOperators(string name) =>
        $"A patch has no operators of MongoDB, and would store {name} as a field. "
        + """Write the new values, nested as in the document, and null to remove one: {"customer": {"name": "Ann"}}. """
        + "To add to a number or an array, use a JSON Patch: "
        + """[{"op": "increment", "path": "/total", "value": 1}, {"op": "add", "path": "/tags/-", "value": "new"}].""";
}
