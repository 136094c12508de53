using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Swagger;

/// <summary>
/// The parts of an OpenAPI document that Swagger UI explains once: the redirect, the errors that all reads or all writes have, the
/// headers that responses refer to, and compression.
/// </summary>
internal sealed class SharedParts
{
    /// <summary>The page cannot use these: the browser chooses the encodings that it accepts, and compresses no body.</summary>
    private static readonly ParameterDocs[] Compression = [SharedDocs.AcceptEncoding, SharedDocs.BodyCoding];

    private readonly JsonNode _components;
    private readonly HashSet<ListedError> _errors;

    public SharedParts(JsonNode components, IReadOnlyList<JsonNode> operations)
    {
        _components = components;
        var reads = operations.Where(operation => HasParameter(operation, "consistency"));
        var writes = operations.Where(operation => HasParameter(operation, "acks"));
        _errors = [.. ErrorsOfAll(reads), .. ErrorsOfAll(writes)];
    }

    /// <summary>Returns Markdown that is folded until the reader opens it.</summary>
    public string Explain()
    {
        var errors = _errors.OrderBy(error => error.Status, StringComparer.Ordinal)
            .GroupBy(error => error.Type)
            .Select(same => $"| {string.Join(", ", same.Select(error => error.Status))} | `{same.Key}` | {same.First().Title} |");
        var headers = _components["headers"]!.AsObject().Select(header => $"| `{header.Key}` | {header.Value!["description"]} |");
        return $"""
            <details><summary>Errors and headers that the routes share</summary>

            **307.** {SharedDocs.Redirect.Description} Browsers and `curl -L` follow the redirect.

            **Errors** are JSON (RFC 9457): `type` names the error, `detail` says what to do, and `outcome` says whether a write happened.
            After 429, 503 and 507 it did not; after 502 and 504 it may have. `Retry-After` has the seconds to wait before a retry.

            | status | type | meaning |
            | --- | --- | --- |
            {string.Join('\n', errors)}

            | response header | meaning |
            | --- | --- |
            {string.Join('\n', headers)}

            | request header | meaning |
            | --- | --- |
            {string.Join('\n', Compression.Select(header => $"| `{header.Name}` | {header.Description} |"))}

            Routes with GET also take HEAD, except for the backup. All routes take OPTIONS.
            [swagger.json](v1/swagger.json) has every response of every route.
            To generate a client in C# or Java, use [generators.json](v1/generators.json).

            </details>
            """;
    }

    /// <summary>Leaves the operation's own responses. An error keeps only its type and title, because all have the same form.</summary>
    public void RemoveFrom(JsonNode operation)
    {
        var responses = new JsonObject();
        foreach (var (status, response) in operation["responses"]!.AsObject().Where(response => IsSuccess(response.Key)))
        {
            responses[status] = WithOwnHeaders(response!);
        }

        foreach (var sameStatus in ErrorsOf(operation).Except(_errors).GroupBy(error => error.Status))
        {
            var lines = sameStatus.Select(error => $"`{error.Type}`: {error.Title}");
            responses[sameStatus.Key] = new JsonObject { ["description"] = string.Join("\n\n", lines) };
        }

        // Without a default, Swagger UI calls each other status undocumented.
        responses["default"] = new JsonObject { ["description"] = "An error that the routes share. The introduction lists them." };
        operation["responses"] = responses;
        operation["parameters"]?.AsArray().RemoveAll(parameter => Compression.Any(header => header.Name == (string?)parameter!["name"]));
    }

    private static bool IsSuccess(string status) => status is ['2', ..] or "304";

    private static bool HasParameter(JsonNode operation, string name) =>
        operation["parameters"] is JsonArray parameters && parameters.Any(parameter => (string?)parameter!["name"] == name);

    private static JsonObject WithOwnHeaders(JsonNode response)
    {
        var copy = response.DeepClone().AsObject();
        var headers = copy["headers"]!.AsObject();
        foreach (var shared in headers.Where(header => header.Value!["$ref"] is not null).ToList())
        {
            headers.Remove(shared.Key);
        }

        return copy;
    }

    private IEnumerable<ListedError> ErrorsOfAll(IEnumerable<JsonNode> operations) =>
        operations.Select(ErrorsOf).Aggregate((common, errors) => common.Intersect(errors));

    private IEnumerable<ListedError> ErrorsOf(JsonNode operation) =>
        from response in operation["responses"]!.AsObject()
        from example in Resolve(response.Value!)["content"]?["application/problem+json"]?["examples"]?.AsObject() ?? []
        select new ListedError(response.Key, example.Key, (string)example.Value!["summary"]!);

    private JsonNode Resolve(JsonNode response) =>
        (string?)response["$ref"] is { } reference ? _components["responses"]![reference.Split('/')[^1]]! : response;

    private sealed record ListedError(string Status, string Type, string Title);
}
