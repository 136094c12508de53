using RestReplicas.Api.OpenApi;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>The request with which the reference shows a route, and what must have happened before it.</summary>
/// <param name="Target">The path and the query.</param>
/// <param name="Body">The JSON to send; null for none.</param>
internal sealed record RouteExample(string Target, string? Body)
{
    /// <summary>The nodes that are started for this example alone.</summary>
    public Stage Stage { get; init; }

    /// <summary>Whether the response has measured values, so that only its names and types are steady.</summary>
    public bool IsReport { get; init; }

    /// <summary>Prepares the node that gets the request.</summary>
    public Func<WebNode, Task> Before { get; init; } = _ => Task.CompletedTask;

    /// <summary>Returns the request that Swagger UI sends at first.</summary>
    public static RouteExample OfSwaggerUi(Route route)
    {
        var path = route.Template;
        foreach (var parameter in route.Docs.Parameters.Where(parameter => parameter.In == "path"))
        {
            path = path.Replace($"{{{parameter.Name}}}", parameter.Example, StringComparison.Ordinal);
        }

        var query = string.Join('&', route.Docs.Parameters.Where(parameter => parameter.In == "query").SelectMany(PrefilledOf));
        return new(query == "" ? path : $"{path}?{query}", route.Docs.Bodies is [var body, ..] ? body.Example : null);
    }

    public string RequestOf(Route route) =>
        Body is null ? $"{route.Method} {Target}" : $"{route.Method} {Target}\nContent-Type: application/json\n\n{JsonLayout.Format(Body)}";

    private static IEnumerable<string> PrefilledOf(ParameterDocs parameter) => JsonNode.Parse(parameter.Prefilled ?? "{}") switch
    {
        JsonObject pairs => pairs.Select(pair => $"{pair.Key}={pair.Value}"),
        var value => [$"{parameter.Name}={value}"],
    };
}
