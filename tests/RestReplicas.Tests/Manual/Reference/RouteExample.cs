using System.Text.Encodings.Web;
using Microsoft.AspNetCore.WebUtilities;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Writes a route's examples as a request and its response. The request is the one that Swagger UI sends at first.</summary>
internal static class RouteExample
{
    /// <summary>The length up to which JSON stands on one line.</summary>
    private const int LineLength = 120;

    private static readonly DateTimeOffset Now = new(2026, 12, 22, 18, 27, 0, TimeSpan.Zero);
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string RequestOf(Route route)
    {
        var path = route.Template;
        foreach (var parameter in route.Docs.Parameters.Where(parameter => parameter.In == "path"))
        {
            path = path.Replace($"{{{parameter.Name}}}", parameter.Example, StringComparison.Ordinal);
        }

        var query = string.Join('&', route.Docs.Parameters.Where(parameter => parameter.In == "query").SelectMany(PrefilledOf));
        var line = query == "" ? $"{route.Method} {path}" : $"{route.Method} {path}?{query}";
        return route.Docs.Bodies is [var body, ..] ? WithBody(line, body.MediaType, Format(body.ExampleAt(Now))) : line;
    }

    public static string ResponseOf(Route route)
    {
        // Only acks=leader, which the request does not have, gets 202.
        var response = route.Docs.Responses.First(candidate => candidate.Status != 202);
        var line = $"HTTP/1.1 {response.Status} {ReasonPhrases.GetReasonPhrase(response.Status)}";
        return response switch
        {
            { Example: { } json } => WithBody(line, "application/json", Format(json)),
            { Text: var (mediaType, text) } => WithBody(line, mediaType, text ?? "…"),
            _ => line,
        };
    }

    private static string WithBody(string firstLine, string mediaType, string body) => $"{firstLine}\nContent-Type: {mediaType}\n\n{body}";

    private static IEnumerable<string> PrefilledOf(ParameterDocs parameter) => JsonNode.Parse(parameter.Prefilled ?? "{}") switch
    {
        JsonObject pairs => pairs.Select(pair => $"{pair.Key}={pair.Value}"),
        var value => [$"{parameter.Name}={value}"],
    };

    private static string Format(string json) => Format(JsonNode.Parse(json), indent: "");

    /// <summary>Breaks only those objects and arrays into lines that are too long for one.</summary>
    private static string Format(JsonNode? node, string indent)
    {
        var compact = node?.ToJsonString(Compact) ?? "null";
        var inner = $"{indent}  ";
        return node switch
        {
            _ when indent.Length + compact.Length <= LineLength => compact,
            JsonObject fields => Enclose('{', fields.Select(pair => $"\"{pair.Key}\": {Format(pair.Value, inner)}"), '}'),
            JsonArray elements => Enclose('[', elements.Select(element => Format(element, inner)), ']'),
            _ => compact,
        };

        string Enclose(char open, IEnumerable<string> items, char close) =>
            $"{open}\n{inner}{string.Join($",\n{inner}", items)}\n{indent}{close}";
    }
}
