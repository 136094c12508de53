using RestReplicas.Documents.Patches;
using RestReplicas.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Recognizes objects that were meant as instructions. A merge patch would store them as fields of each document.</summary>
internal static class MistakenPatches
{
    private const string NeedsArray =
        """A JSON Patch is an array, even with one operation: [{"op": "increment", "path": "/total", "value": 1}]. """
        + "An object would be stored as fields.";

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
        if (names.Count > 0 && names.TrueForAll(UpdateOperators.Contains))
        {
            return HasNoOperators(names[0]);
        }

        var fieldsOfOperation = patch.FindString("op") == "remove" ? 2 : 3;
        var isOperation = names.Contains("op") && names.Count == fieldsOfOperation && JsonPatch.IsOperation(patch.SliceOf(JsonTree.Root));
        return isOperation ? NeedsArray : null;
    }

    /// <summary>
    /// Also explains an object that only resembles instructions. This is for <c>_patch</c>, where no released program sends one as data.
    /// </summary>
    public static string? ExplainLikely(EditableValue merge)
    {
        if (merge.Members.Select(member => member.Name).FirstOrDefault(UpdateOperators.Contains) is { } name)
        {
            return HasNoOperators(name);
        }

        var isOperation = merge["op"] is { Kind: JsonValueKind.String } && merge["path"]?.Text.Span.StartsWith("\"/"u8) == true;
        return isOperation ? NeedsArray : null;
    }

    private static string HasNoOperators(string name) =>
        $"A patch has no operators of MongoDB, and would store {name} as a field. "
        + """Write the new values, nested as in the document, and null to remove one: {"customer": {"name": "Ann"}}. """
        + """To add to a number or an array, use a JSON Patch: [{"op": "increment", "path": "/total", "value": 1}].""";
}
