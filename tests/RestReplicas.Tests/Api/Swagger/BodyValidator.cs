using Json.Schema;

namespace RestReplicas.Tests.Api.Swagger;

/// <summary>Validates bodies against the schemas of an OpenAPI 3.0 document, with JsonSchema.Net.</summary>
internal sealed class BodyValidator(JsonElement namedSchemas)
{
    private readonly Dictionary<string, JsonSchema> _built = [];

    public IEnumerable<string> FindErrors(JsonElement schema, JsonElement body)
    {
        var text = schema.GetRawText();
        if (!_built.TryGetValue(text, out var built))
        {
            var options = new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() { Fetch = (_, _) => null } };
            built = JsonSchema.Build(JsonElement.Parse(Translate(schema)!.ToJsonString()), options);
            _built[text] = built;
        }

        var result = built.Evaluate(body, new EvaluationOptions { OutputFormat = OutputFormat.List });
        var errors = from detail in result.Details ?? []
                     from error in detail.Errors ?? []
                     select $"{detail.InstanceLocation}: {error.Value}";
        return result.IsValid ? [] : errors.DefaultIfEmpty("invalid");
    }

    /// <summary>Inlines references. As OpenAPI 3.0.3 defines it, <c>nullable</c> only adds null to its own schema's type.</summary>
    private JsonNode? Translate(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            return new JsonArray([.. value.EnumerateArray().Select(Translate)]);
        }

        if (value.ValueKind != JsonValueKind.Object)
        {
            return JsonValue.Create(value);
        }

        if (value.TryGetProperty("$ref", out var reference))
        {
            return Translate(namedSchemas.GetProperty(reference.GetString()!.Split('/')[^1]));
        }

        var schema = new JsonObject(value.EnumerateObject().Select(field => KeyValuePair.Create(field.Name, Translate(field.Value))));
        if (schema.Remove("nullable", out var nullable) && (bool)nullable! && (string?)schema["type"] is { } type)
        {
            schema["type"] = new JsonArray(type, "null");
        }

        return schema;
    }
}
