using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches.Updates;

// Parses the parts of an update that come before its operators.
internal sealed partial class UpdateParser
{
    private static JsonFilter ReadRequired(Part list)
    {
        const string Form = """$require takes an array of filters: [{"stock": {"$type": "number"}}].""";
        list.Require(list.Value.Kind == JsonValueKind.Array, Form);
        var filters = JsonFilter.ParseList(list.Value.Text.Span, out var error)
            ?? throw (list with { Pointer = list.Pointer + error!.Place }).Refusal(error.Detail);
        list.Require(
            filters.Filter.Leaves.All(leaf => leaf is Filter.Field { Path.IsMetadata: false }),
            "$require tests only the fields of a document. Put other conditions into 'where'.");
        return filters;
    }

    private static EditableValue ReadInitial(Part document)
    {
        document.Require(document.Value.Kind == JsonValueKind.Object, """$initial takes a document: {"credits": 100}.""");
        return document.Value;
    }

    private Preparation ReadPreparation(Part group) => group.Name switch
    {
        Preparation.FillOperator => _preparation with { Fills = ReadFills(group) },
        Preparation.RequireOperator => _preparation with { Required = ReadRequired(group) },
        _ => _preparation with { Initial = ReadInitial(group) },
    };

    private IReadOnlyList<PatchOperation> ReadFills(Part list)
    {
        const string Form = """$fill takes an array of operations: [{"op": "fill", "path": "/credits", "value": 100}].""";
        list.Require(list.Value.Kind == JsonValueKind.Array, Form);
        var (fills, fault) = JsonPatch.Read(list.Value.Text, list.Pointer, limits.MaxPatchOperations);
        if (fault is not null)
        {
            throw new RefusedException(fault);
        }

        list.Require(fills.All(operation => operation.Verb == PatchVerb.Fill), Form);
        return fills;
    }
}
