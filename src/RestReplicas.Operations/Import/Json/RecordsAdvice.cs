using RestReplicas.Configuration;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>Warnings about <c>--records</c>.</summary>
internal static class RecordsAdvice
{
    /// <summary>Returns the warnings for a file that is not one JSON object.</summary>
    public static IReadOnlyList<string> OfOtherForm(InputOptions options) =>
        options.Records is null ? [] : ["--records has no effect, because the file is not read as one JSON object."];

    /// <summary>Returns the warnings for a file that is one JSON object, and becomes one document.</summary>
    /// <param name="chosen">The field whose only record that document is; null if the document is the whole object.</param>
    public static IReadOnlyList<string> OfSingleDocument(InputFile file, string? chosen)
    {
        try
        {
            using var text = file.Open();
            using var json = JsonDocument.Parse(text, JsonRecord.Lenient);
            var fields = json.RootElement.ValueKind == JsonValueKind.Object ? NestedField.AllOf(json.RootElement) : [];
            var best = fields.Where(field => field.Names is not [var name] || name != chosen).MaxBy(field => CountRecords(field.Value));
            if (best is null || CountRecords(best.Value) is not (> 0 and var count))
            {
                return [];
            }

            var path = ShellWord.Of(Printable.Of(best.Path));
            return [$"the file is read as one document. With --records {path}, each of the {count:N0} records there becomes a document."];
        }
        catch (InvalidOperationException)
        {
            return []; // a name has half a surrogate pair
        }
    }

    /// <summary>An array or a map has records if all its values are objects or null.</summary>
    private static int CountRecords(JsonElement value)
    {
        List<JsonValueKind> kinds = value.ValueKind switch
        {
            JsonValueKind.Array => [.. value.EnumerateArray().Select(element => element.ValueKind)],
            JsonValueKind.Object => [.. value.EnumerateObject().Select(field => field.Value.ValueKind)],
            _ => [],
        };
        kinds.RemoveAll(kind => kind == JsonValueKind.Null);
        return kinds.TrueForAll(kind => kind == JsonValueKind.Object) ? kinds.Count : 0;
    }
}
