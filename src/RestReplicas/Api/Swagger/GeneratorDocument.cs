using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries;

namespace RestReplicas.Api.Swagger;

/// <summary>
/// Rewrites the OpenAPI document for generators that make a class of every schema, as those for C# and Java do. They get one type for all
/// problems instead of one for each response, one enumeration for each parameter name, and deletes without a result.
/// </summary>
internal static class GeneratorDocument
{
    private const string Document = "Document";

    public static void Rewrite(JsonNode api)
    {
        var schemas = api["components"]!["schemas"]!.AsObject();
        foreach (var operation in api["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject()).Select(operation => operation.Value!))
        {
            foreach (var parameter in operation["parameters"]?.AsArray() ?? [])
            {
                Share(parameter!.AsObject(), schemas);
                RenameFilters(parameter.AsObject());
            }

            // A generated method with a result could not return anything for 204.
            if (operation["responses"]!["204"] is not null)
            {
                operation["responses"]!["202"]?.AsObject().Remove("content");
            }
        }

        // Kiota's exceptions take their message from this member.
        schemas["Problem"]!["properties"]!["detail"]!["x-ms-primary-error-message"] = true;
        UseSharedSchemas(api);
        schemas[Document] = new JsonObject { ["type"] = "object", ["description"] = "A document: any JSON object." };
        foreach (var schema in schemas)
        {
            UseReferences(schema.Value!);
        }
    }

    /// <summary>
    /// Makes nullable members that refer to another schema optional instead. Only a schema with a type can be nullable, and for a reference
    /// with a type, generators make a class that inherits from the other schema's.
    /// </summary>
    private static void UseReferences(JsonNode schema)
    {
        foreach (var (name, property) in (schema["properties"]?.AsObject() ?? []).Where(property => property.Value!["allOf"] is not null))
        {
            property!.AsObject().Remove("type");
            property.AsObject().Remove("nullable");
            schema["required"]?.AsArray().RemoveAll(required => (string?)required == name);
        }
    }

    /// <summary>
    /// Moves the allowed values of a parameter into a schema with the parameter's name. If operations allow different values, the schema
    /// has all of them, and the parameter's description names the allowed ones.
    /// </summary>
    private static void Share(JsonObject parameter, JsonObject schemas)
    {
        var words = ((string)parameter["name"]!).Split('-');
        if (words.Length > 1)
        {
            parameter["x-originalName"] = words[0].ToLowerInvariant() + string.Concat(words[1..]); // NSwag's name for the argument
        }

        if (parameter["schema"]!["enum"] is JsonArray values)
        {
            var name = string.Concat(words.Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
            schemas.TryAdd(name, new JsonObject { ["type"] = "string", ["enum"] = new JsonArray() });
            var all = schemas[name]!["enum"]!.AsArray();
            foreach (var value in values.Where(value => !all.Any(known => JsonNode.DeepEquals(known, value))))
            {
                all.Add(value!.DeepClone());
            }

            parameter["schema"] = Reference(name);
        }
    }

    /// <summary>
    /// Gives the filters a name that nodes understand. NSwag makes a dictionary of them, and sends each entry as a parameter. Kiota makes
    /// a string, and sends it under the parameter's name.
    /// </summary>
    private static void RenameFilters(JsonObject parameter)
    {
        if ((string?)parameter["name"] != QueryDocs.Filters.Name)
        {
            return;
        }

        parameter["name"] = QueryStringReader.PackedFilters;
        parameter["x-originalName"] = QueryDocs.Filters.Name;
        const string AsOneString = "As one string, filters are written as in a URL: `author=Snorri&pages[lt]=100`.";
        parameter["description"] = $"{AsOneString} {parameter["description"]}";
    }

    /// <summary>Makes all problems refer to one schema, and all arbitrary objects to the schema <see cref="Document"/>.</summary>
    private static void UseSharedSchemas(JsonNode? node)
    {
        foreach (var (name, value) in (node as JsonObject)?.ToList() ?? [])
        {
            if (name == "application/problem+json")
            {
                value!["schema"] = Reference("Problem");
            }
            else if (value is JsonObject schema
                && schema["properties"] is null
                && schema["additionalProperties"] is JsonObject { Count: 0 })
            {
                node![name] = Reference(Document);
            }
            else
            {
                UseSharedSchemas(value);
            }
        }

        foreach (var item in node as JsonArray ?? [])
        {
            UseSharedSchemas(item);
        }
    }

    private static JsonObject Reference(string schema) => new() { ["$ref"] = $"#/components/schemas/{schema}" };
}
