namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Lists the fields of an OpenAPI schema, with nested fields under paths such as <c>nodes[].name</c>.</summary>
/// <param name="schemas">The schemas to which others refer, by their names.</param>
internal sealed class SchemaFields(JsonNode schemas)
{
    /// <summary>Returns the path, the type and the meaning of each field.</summary>
    public IEnumerable<string[]> ListRows(JsonNode? schema) => schema is null ? [] : ListRows(schema, path: "");

    private static string MeaningOf(JsonNode schema) =>
        (string?)schema["description"] ?? throw new InvalidOperationException($"{schema.GetPath()} needs an XML comment.");

    private IEnumerable<string[]> ListRows(JsonNode schema, string path)
    {
        var resolved = Resolve(schema);
        if (resolved["items"] is { } element)
        {
            return ListRows(element, $"{path}[]");
        }

        if (resolved["additionalProperties"] is JsonObject anyField)
        {
            return ListRows(anyField, $"{path}.NAME");
        }

        return from property in resolved["properties"]?.AsObject() ?? []
               let below = $"{path}.{property.Key}".TrimStart('.')
               from row in ListRows(property.Value!, below).Prepend([$"`{below}`", TypeOf(property.Value!), MeaningOf(property.Value!)])
               select row;
    }

    private string TypeOf(JsonNode schema)
    {
        var resolved = Resolve(schema);
        return resolved["items"] is { } element ? $"{TypeOf(element)}[]" : (string?)resolved["type"] ?? "any";
    }

    private JsonNode Resolve(JsonNode schema)
    {
        // A field that may be null has its schema first in oneOf.
        if ((schema["allOf"] ?? schema["oneOf"]) is JsonArray and [{ } first, ..])
        {
            return Resolve(first);
        }

        return (string?)schema["$ref"] is { } reference ? schemas[reference.Split('/')[^1]]! : schema;
    }
}
