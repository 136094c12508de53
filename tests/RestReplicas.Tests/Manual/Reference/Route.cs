using Microsoft.AspNetCore.Routing;
using RestReplicas.Api.Access;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Swagger;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>A route, as a node documents it.</summary>
/// <param name="Scope">The scopes that an API key needs, in words; null if the route needs no key.</param>
/// <param name="Operation">The route's part of the OpenAPI document of Swagger UI, which has only its own errors and headers.</param>
internal sealed record Route(string Method, string Template, RouteDocs Docs, string? Scope, JsonNode Operation)
{
    public string Name => $"{Method} {Template}";

    public PageOutline.Group Group => PageOutline.Groups.Single(group => group.Operations.Contains(Docs.Id));

    public string Page => $"docs/reference/routes/{MarkdownText.AnchorOf(Group.Name)}.md";

    /// <summary>Returns the routes in the order of Swagger UI.</summary>
    /// <param name="api">The OpenAPI document of Swagger UI.</param>
    public static List<Route> ListAll(WebNode node, JsonNode api)
    {
        var metadata = node.Services.GetRequiredService<EndpointDataSource>().Endpoints.Select(endpoint => endpoint.Metadata).ToList();
        var routes = from path in api["paths"]!.AsObject()
                     from operation in path.Value!.AsObject()
                     let id = (string)operation.Value!["operationId"]!
                     let own = metadata.First(candidate => candidate.GetMetadata<RouteDocs>()?.Id == id)
                     let docs = own.GetMetadata<RouteDocs>()!
                     let scope = docs.DescribeScope(own.GetMetadata<KeyRequirement>())
                     select new Route(operation.Key.ToUpperInvariant(), path.Key, docs, scope, operation.Value!);
        var byId = routes.ToDictionary(route => route.Docs.Id);
        return [.. PageOutline.Groups.SelectMany(group => group.Operations).Select(id => byId[id])];
    }
}
