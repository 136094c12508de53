using Microsoft.AspNetCore.Routing;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Tests.Api.Swagger;

/// <summary>Nothing is missing in the OpenAPI document, of any operation.</summary>
[Tier(Tier.Full)]
public class OpenApiWholeTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    /// <summary>
    /// The statuses that any request can get if it breaks HTTP, is too slow, too long, too large, of another version, or meets a bug.
    /// </summary>
    private static readonly string[] Common = ["400", "408", "414", "431", "500", "505"];

    private readonly List<string> _missing = [];

    [Fact]
    public async Task Every_OpenAPI_operation_fully_documents_its_parameters_bodies_responses_and_headers()
    {
        var description = await Description.Of(fixture.Node);
        foreach (var (route, operation) in description.Operations)
        {
            Has(operation, route, "operationId", "summary", "description", "tags");
            foreach (var parameter in Description.Parameters(operation))
            {
                Has(parameter, $"{route} {parameter.GetProperty("name")}", "description", "schema");
                HasRange(parameter, $"{route} {parameter.GetProperty("name")}");
            }

            if (operation.TryGetProperty("requestBody", out var body))
            {
                Has(body, $"{route} body", "description", "content");
                Assert.All(Description.Contents(body), content => Has(content.Value, $"{route} {content.Name}", "schema"));
                Assert.All(Description.Contents(body), content => Assert.NotEmpty(Description.ExampleOf(content.Value)));
            }

            var answers = description.Responses(operation).ToList();
            Assert.Empty(Common.Except(answers.Select(a => a.Status)).Select(status => $"{route} {status}"));
            foreach (var (status, answer) in answers)
            {
                Has(answer, $"{route} {status}", "description");
                Assert.All(description.Headers(answer), h => Has(h.Value, $"{route} {status} {h.Key}", "description", "schema", "example"));
                foreach (var content in Description.Contents(answer).Where(c => !IsBinary(c.Value)))
                {
                    Has(content.Value, $"{route} {status} {content.Name}", "schema", content.Name == "application/problem+json" ? "examples" : "example");
                }
            }
        }

        Assert.Empty(_missing);
    }

    [Fact]
    public async Task The_OpenAPI_operations_match_the_mapped_endpoints_exactly()
    {
        var routes = fixture.Node.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().ToList();
        var shown = routes.Where(route => route.Metadata.GetMetadata<IExcludeFromDescriptionMetadata>() is null).ToList();

        // The parameter of /health/joined is only described, because it would change the method of generated clients.
        var joined = shown.Single(route => route.RoutePattern.RawText == "/health/joined");
        Assert.Empty(joined.Metadata.GetRequiredMetadata<RouteDocs>().Parameters);
        Assert.All(shown.Except([joined]), route => Assert.Equal( // or the route would take any
            route.Metadata.GetMetadata<NoParameters>() is null, route.Metadata.GetRequiredMetadata<RouteDocs>().Parameters.Any(parameter => parameter.In == "query")));

        // Skip routes without a method: they only respond with 405 to the methods that no other route takes.
        var hidden = routes.Except(shown).Where(route => route.Metadata.GetMetadata<IHttpMethodMetadata>() is not null);
        Assert.Equal(
            ["/", "/restreplicas.d.ts", "/restreplicas.js", "/swagger/page.css", "/swagger/page.js", "/swagger/v1/generators.json", "/swagger/v1/page.json", "/swagger/v1/servers.json", "/swagger/v1/swagger.json"],
            hidden.Select(route => route.RoutePattern.RawText!).Where(path => !path.StartsWith("/dashboard/", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Equal(
            shown.SelectMany(Names).Order(StringComparer.Ordinal),
            (await Description.Of(fixture.Node)).Operations.Keys.Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Names(RouteEndpoint route) =>
        route.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods.Select(method => $"{method} /{route.RoutePattern.RawText!.Trim('/')}");

    private static bool IsBinary(JsonElement content) => content.GetProperty("schema").TryGetProperty("format", out var format) && format.GetString() == "binary";

    private void Has(JsonElement owner, string name, params string[] members) => _missing.AddRange(
        from member in members
        where !owner.TryGetProperty(member, out var value) || value.ToString().Length == 0
        select $"{name}: {member}");

    /// <summary>Checks that a number has bounds, a name has a pattern, and a key or a cursor has a maximum length.</summary>
    private void HasRange(JsonElement parameter, string name)
    {
        var schema = parameter.GetProperty("schema");
        switch (schema.GetProperty("type").GetString(), parameter.GetProperty("in").GetString(), parameter.GetProperty("name").GetString())
        {
            case ("integer", _, _):
                Has(schema, name, "minimum", "maximum");
                break;
            case (_, "path", _) or (_, _, "Idempotency-Key"):
                Has(schema, name, "pattern", "minLength", "maxLength");
                break;
            case (_, _, "minPosition" or "since" or "Last-Event-ID"):
                Has(schema, name, "pattern");
                break;
            case (_, _, "cursor"):
                Has(schema, name, "minLength", "maxLength");
                break;
        }
    }
}
