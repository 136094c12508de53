using System.Text.Encodings.Web;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Recognizes an object with operators beside plain fields, and writes the update that it means.</summary>
internal static class MixedUpdate
{
    /// <summary>The size of the largest body whose correction is shown in a message.</summary>
    private const int MaxCorrectedBytes = 1000;

    private const string GeneralAdvice = "Move those fields into $set, and check the operators' spelling.";

    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxCorrectedBytes };

    /// <param name="json">An object that has a field without <c>$</c>, or no operator.</param>
    /// <returns>Null if the object has no operator whose value is an object.</returns>
    public static string? Explain(ReadOnlyMemory<byte> json)
    {
        using var body = JsonTree.ParseTop(json);
        if (Array.Find(MistakenPatches.UpdateOperators, each => body[each]?.Kind == JsonValueKind.Object) is not { } name)
        {
            return null;
        }

        var advice = json.Length <= MaxCorrectedBytes ? Advise(json.Span) : GeneralAdvice;
        return $"The operator {name} stands beside plain fields, so the body is neither an update nor a merge patch. {advice}";
    }

    private static string Advise(ReadOnlySpan<byte> json)
    {
        var update = JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = MaxCorrectedBytes })!.AsObject();
        var fields = update.Where(field => field.Value is not JsonObject || !MistakenPatches.UpdateOperators.Contains(field.Key)).ToList();
        if (fields.Find(field => field.Key is "upsert" or "arrayFilters" or "where").Key is { } option)
        {
            return $"If '{option}' is an option, POST it to the collection's _update, with the operators in 'update'. Otherwise $set it.";
        }

        if (fields.Exists(field => field.Key.StartsWith('$') || field.Value is JsonObject { Count: 0 }))
        {
            return GeneralAdvice;
        }

        fields.ForEach(field => update.Remove(field.Key));
        fields.ForEach(field => AddMerged(update, [field.Key], field.Value));
        return $"Send {update.ToJsonString(Readable)}.";
    }

    /// <summary>Adds what a merge patch does with a value: it enters objects, and removes a field for null.</summary>
    private static void AddMerged(JsonObject update, string[] names, JsonNode? value)
    {
        if (value is JsonObject fields)
        {
            foreach (var (name, inner) in fields)
            {
                AddMerged(update, [.. names, name], inner);
            }

            return;
        }

        var operands = update[value is null ? "$unset" : "$set"] ??= new JsonObject();
        operands[FieldPath.Of(names).Text] = value?.DeepClone() ?? "";
    }
}
