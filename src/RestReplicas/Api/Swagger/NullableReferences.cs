namespace RestReplicas.Api.Swagger;

/// <summary>
/// Rewrites the fields that are either another schema or null. In OpenAPI 3.0, <c>nullable</c> does not overrule the schemas in an
/// <c>allOf</c>, and there is no type for null. So null becomes an alternative: a nullable object whose only value is null.
/// </summary>
internal static class NullableReferences
{
    public static void Rewrite(JsonNode api)
    {
        var fields = api["components"]!["schemas"]!.AsObject()
            .SelectMany(schema => schema.Value!["properties"]?.AsObject() ?? [])
            .Select(field => field.Value!.AsObject());
        foreach (var field in fields)
        {
            if ((bool?)field["nullable"] == true && field["allOf"] is JsonArray alternatives)
            {
                var onlyNull = new JsonObject { ["type"] = "object", ["nullable"] = true, ["enum"] = new JsonArray([null]) };
                alternatives.Add(onlyNull);
                field.Remove("allOf");
                field.Remove("type");
                field.Remove("nullable");
                field["oneOf"] = alternatives;
            }
        }
    }
}
