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

        return ListProperties(resolved["properties"]?.AsObject() ?? [], path);
    }

    /// <summary>Of several arrays with the same kind of element, only the first lists that element's fields.</summary>
    private IEnumerable<string[]> ListProperties(JsonObject properties, string path)
    {
        var firstArrays = new Dictionary<string, string>();
        foreach (var (name, schema) in properties.Where(property => (bool?)property.Value!["deprecated"] != true))
        {
            var below = $"{path}.{name}".TrimStart('.');
            var element = (string?)Resolve(schema!)["items"]?["$ref"];
            if (element is not null && !firstArrays.TryAdd(element, below))
            {
                yield return [$"`{below}`", TypeOf(schema!), $"{MeaningOf(schema!)} They have the fields of `{firstArrays[element]}[]`."];
                continue;
            }

            yield return [$"`{below}`", TypeOf(schema!), MeaningOf(schema!)];
            foreach (var row in ListRows(schema!, below))
            {
                yield return row;
            }
        }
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
