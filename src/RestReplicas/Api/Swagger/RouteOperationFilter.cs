using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.OpenApi;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace RestReplicas.Api.Swagger;

/// <summary>Adds a route's <see cref="RouteDocs"/> to its operation: parameters, headers and problems, with examples.</summary>
public sealed class RouteOperationFilter(DocumentedLimits limits, AccessOptions access) : IOperationFilter
{
    private static readonly ParameterDocs Session = new(
        SessionCookie.Name,
        "cookie",
        "The cookie that earlier responses set. The read returns no state older than theirs.",
        "7.48213.5f0c2f4e9a7b4f0e8d1c6b5a49382716");

    private static OpenApiSchema Open => new()
    {
        Type = JsonSchemaType.Object,
        AdditionalProperties = new OpenApiSchema { Type = JsonSchemaType.String },

        // Without an example, Swagger UI invents parameters and sends them. The library would omit an empty object in Example.
        Extensions = new Dictionary<string, IOpenApiExtension> { ["example"] = new JsonNodeExtension(new JsonObject()) },
    };

    public static RouteDocs? NotesOf(ApiDescription route) =>
        route.ActionDescriptor.EndpointMetadata.OfType<RouteDocs>().FirstOrDefault();

    /// <summary>Returns the operation id. A route with several methods has several ids: getDocument and headDocument.</summary>
    public static string? IdOf(ApiDescription route) => (NotesOf(route)?.Id, route.HttpMethod) switch
    {
        ({ } id, "HEAD" or "OPTIONS") => route.HttpMethod.ToLowerInvariant() + id[id.AsSpan().IndexOfAnyInRange('A', 'Z')..],
        var (id, _) => id,
    };

    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        if (NotesOf(context.ApiDescription) is not { } docs)
        {
            return;
        }

        if (context.ApiDescription.RelativePath!.StartsWith("v1", StringComparison.Ordinal))
        {
            docs = docs with { IsReplicated = true, Responses = [.. docs.Responses, SharedDocs.Redirect] };
        }

        var metadata = context.ApiDescription.ActionDescriptor.EndpointMetadata;
        var requirement = metadata.OfType<KeyRequirement>().FirstOrDefault();
        var keyScopes = access.NeedsKey ? requirement?.Scopes.ToWords() : null;
        if (keyScopes is not null)
        {
            docs = docs with
            {
                Description = $"{docs.Description} The key needs the scope {docs.DescribeScope(requirement)}.",
                Problems = [.. docs.Problems, Problems.KeyRequired(wasSent: false), Problems.MissingScope("shop", keyScopes)],
            };
        }

        var method = context.ApiDescription.HttpMethod;
        docs = docs with { IsRead = method is "GET" or "HEAD" || metadata.OfType<OnlyReads>().Any() };
        operation.Summary = method == "HEAD" ? $"{docs.Summary}: only the headers" : docs.Summary;
        operation.Description = docs.Description;
        var hasSession = limits.Sessions.Cookie && docs is { IsRead: true, IsReplicated: true, IsOutOfSession: false };
        operation.Parameters = [.. docs.Parameters.Concat(hasSession ? [Session] : []).Select(Parameter)];
        if (keyScopes is not null)
        {
            var schemes = OpenApiEndpoints.SecuritySchemes.Select(name => new OpenApiSecuritySchemeReference(name, context.Document));
            operation.Security = [.. schemes.Select(scheme => new OpenApiSecurityRequirement { [scheme] = [] })];
        }
        else
        {
            operation.Security = docs.IsReplicated ? null : [];
        }

        if (docs.Bodies is [var first, ..])
        {
            operation.RequestBody = new OpenApiRequestBody
            {
                Required = !docs.IsBodyOptional,
                Description = first.Description,
                Content = docs.Bodies.ToDictionary(
                    b => b.MediaType,
                    IOpenApiMediaType (b) => new OpenApiMediaType
                    {
                        Schema = Schema(b, context),
                        Example = b.Choices is [] ? JsonNode.Parse(b.ExampleAt(DateTimeOffset.UtcNow)) : null,
                        Examples = b.Choices is [] ? null : b.Choices.ToDictionary(choice => choice.Title, Example),
                    }),
            };
        }

        operation.Responses = new ResponseBuilder(docs, context, limits).Build();
    }

    /// <summary>
    /// Puts the example of an optional parameter into its description, because Swagger UI would otherwise send it.
    /// </summary>
    private OpenApiParameter Parameter(ParameterDocs parameter)
    {
        var isPath = parameter.In == "path";
        return new()
        {
            Name = parameter.Name,
            In = Enum.Parse<ParameterLocation>(parameter.In, ignoreCase: true),
            Required = isPath,
            Description = isPath || parameter.Values.Length > 0
                ? parameter.Description
                : $"{parameter.Description} For example `{parameter.Example}`.",
            Style = parameter.IsOpen ? ParameterStyle.Form : null,
            Explode = parameter.IsOpen,
            Example = parameter switch
            {
                _ when isPath => JsonValue.Create(parameter.Example),
                { Prefilled: { } json } => JsonNode.Parse(json),
                _ => null,
            },
            Schema = parameter switch
            {
                { IsOpen: true } => Open,
                { Range: { } range } => Number(range(limits)),
                _ => Text(parameter),
            },
        };
    }

    private static IOpenApiExample Example((string Title, string Json) choice) =>
        new OpenApiExample { Summary = choice.Title, Value = JsonNode.Parse(choice.Json) };

    private static OpenApiSchema Number((long Min, long Max) range) => new()
    {
        Type = JsonSchemaType.Integer,
        Format = "int64",
        Minimum = range.Min.ToString(CultureInfo.InvariantCulture),
        Maximum = range.Max.ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>Describes a parameter that is a string. Query parameters must not be empty.</summary>
    private static OpenApiSchema Text(ParameterDocs parameter) => new()
    {
        Type = JsonSchemaType.String,
        Pattern = parameter.Pattern,
        MinLength = parameter.Length?.Min ?? (parameter.In == "query" && parameter.Values.Length == 0 ? 1 : null),
        MaxLength = parameter.Length?.Max,
        Default = parameter.Default,
        Enum = parameter.Values.Length == 0 ? null : [.. parameter.Values.Select(value => (JsonNode)JsonValue.Create(value))],
    };

    private IOpenApiSchema Schema(BodyDocs body, OperationFilterContext context)
    {
        var schema = context.SchemaGenerator.GenerateSchema(body.Schema ?? typeof(object), context.SchemaRepository);
        if (body.MostItems is { } most && schema is OpenApiSchema array)
        {
            array.MaxItems = most(limits);
        }

        return schema;
    }
}
