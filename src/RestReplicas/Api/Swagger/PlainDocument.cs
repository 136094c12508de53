using RestReplicas.Api.Queries;

namespace RestReplicas.Api.Swagger;

/// <summary>Rewrites the OpenAPI document for the REST clients that import it, such as Postman and Bruno.</summary>
internal static class PlainDocument
{
    /// <summary>
    /// Removes the examples of the filters. Bruno turns on each parameter that has one, and sends an object as <c>[object Object]</c>.
    /// </summary>
    public static void Rewrite(JsonNode api)
    {
        var filters =
            from path in api["paths"]!.AsObject()
            from operation in path.Value!.AsObject()
            from parameter in operation.Value!["parameters"]?.AsArray() ?? []
            where (string?)parameter!["name"] == QueryDocs.Filters.Name
            select parameter!;
        foreach (var parameter in filters)
        {
            parameter.AsObject().Remove("example");
            parameter["schema"]!.AsObject().Remove("example");
        }
    }
}
