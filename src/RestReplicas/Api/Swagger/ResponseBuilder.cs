using Microsoft.OpenApi;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace RestReplicas.Api.Swagger;

/// <summary>An operation's responses: the route's own, its problems, and errors of requests that Kestrel cannot parse.</summary>
public sealed class ResponseBuilder(RouteDocs docs, OperationFilterContext context, DocumentedLimits limits)
{
    private const string ProblemType = "application/problem+json";

    /// <summary>Kestrel reports these before routing, so every route can return them. Each is defined once in the document.</summary>
    private static readonly (int Status, string Name)[] UnparsedRequests =
    [
        (StatusCodes.Status408RequestTimeout, "TooSlow"),
        (StatusCodes.Status414UriTooLong, "UrlTooLong"),
        (StatusCodes.Status431RequestHeaderFieldsTooLarge, "HeadersTooLarge"),
        (StatusCodes.Status505HttpVersionNotsupported, "OtherVersion"),
    ];

    private static readonly HeaderDocs
        NodeName = new(ReplicaHeaders.NodeName, "The node that responded.", "n2"),
        Role = new(ReplicaHeaders.Role, "The node's role: leader, follower or learner.", "follower"),
        Position = new(ReplicaHeaders.Position, "The position of the write, or of the state that was read.", "7.48213"),
        Staleness = new(
            ReplicaHeaders.Staleness,
            "The staleness in seconds, or unknown. The response includes every write that was acknowledged longer ago.",
            "0.042"),
        Age = new("Age", "Replica-Staleness, rounded up to whole seconds.", "1"),
        Leader = new(ReplicaHeaders.Leader, "The leader's public URL, if one is known.", "http://127.0.0.1:8081"),
        Acks = new(ReplicaHeaders.Acks, "The number of voters known to have the write on disk, and the number of all voters.", "2/3"),
        Replayed = new("Idempotency-Replayed", "true if this is the stored outcome of an earlier request with the same key.", "true"),
        SetCookie = new(
            "Set-Cookie",
            "The newest position that the client has seen; Secure where X-Forwarded-Proto says https.",
            "replica-position=7.48213.5f0c2f4e9a7b4f0e8d1c6b5a49382716; path=/v1; samesite=lax; httponly"),
        CacheControl = new(
            "Cache-Control",
            "no-cache for reads, with private for an API key or a cookie, and max-age=0 beside Expires; no-store for everything else.",
            "no-cache"),
        Via = new("Via", "The node that forwarded the request to the leader. The response is the leader's.", "1.1 n2");

    private readonly bool _isHead = context.ApiDescription.HttpMethod == "HEAD";

    /// <summary>The headers that any response of the route may have.</summary>
    private IEnumerable<HeaderDocs> SharedHeaders
    {
        get
        {
            List<HeaderDocs> headers = [CacheControl];
            if (docs.IsReplicated)
            {
                headers.AddRange([NodeName, Role, Position, Staleness, Leader]);
                headers.AddRange(docs.IsRead ? [Age] : [Acks, Replayed]);
            }

            if (docs.IsReplicated && !docs.IsOutOfSession && limits.Sessions.Cookie)
            {
                headers.Add(SetCookie);
            }

            if (docs.Responses.Any(answer => answer.Status == StatusCodes.Status307TemporaryRedirect))
            {
                headers.Add(Via);
            }

            return headers;
        }
    }

    /// <summary>The problems of <see cref="AccessGate"/>, which does not check the health routes.</summary>
    private IEnumerable<Problem> Refusals => context.ApiDescription.RelativePath!.StartsWith("health", StringComparison.Ordinal)
        ? []
        : [
            Problems.ForeignPage("http://elsewhere.example", "http://127.0.0.1:8081", "Access__Origins__0"),
            Problems.ForeignHost("elsewhere.example", "http://127.0.0.1:8081", "Access__Hosts__0"),
        ];

    /// <summary>
    /// The problem of an unknown parameter, which every route can return. None if the route has another example of a 400.
    /// </summary>
    private IEnumerable<Problem> UnknownParameters =>
        docs.Problems.Any(p => p.Status == StatusCodes.Status400BadRequest)
            ? []
            : [Problems.InvalidRequest("verbose", "This route takes no parameters.")];

    public OpenApiResponses Build()
    {
        var answers = new SortedDictionary<int, IOpenApiResponse>();
        foreach (var answer in docs.Responses)
        {
            answers[answer.Status] = new OpenApiResponse
            {
                Description = answer.Description,
                Headers = Headers(answer.Status, answer.Headers),
                Content = _isHead ? null : Content(answer),
            };
        }

        var internalError = Problems.InternalError(mayHaveWritten: !docs.IsRead);
        var problems = docs.Problems.Append(internalError).Concat(Refusals).Concat(UnknownParameters);
        foreach (var sameStatus in problems.GroupBy(p => p.Status))
        {
            answers[sameStatus.Key] = Problem([.. sameStatus]);
        }

        foreach (var (status, name) in UnparsedRequests)
        {
            answers[status] = Unreadable(Problems.Of(new BadHttpRequestException(name, status)), name);
        }

        var responses = new OpenApiResponses();
        foreach (var (status, answer) in answers)
        {
            responses[status.ToString(CultureInfo.InvariantCulture)] = answer;
        }

        return responses;
    }

    /// <summary>
    /// Describes the response to a request that Kestrel cannot read. A 408 has the route's headers, because the route
    /// may be reading the body.
    /// </summary>
    private IOpenApiResponse Unreadable(Problem problem, string name)
    {
        var isRouted = problem.Status == StatusCodes.Status408RequestTimeout && docs.Bodies.Count > 0;
        var response = new OpenApiResponse
        {
            Description = $"`{problem.Type}`: {problem.Detail}",
            Headers = isRouted ? Headers(problem.Status, []) : Shared([NodeName, CacheControl]),
            Content = _isHead ? null : Content([problem]),
        };
        if (isRouted || _isHead)
        {
            return response;
        }

        context.Document.AddComponent(name, response);
        return new OpenApiResponseReference(name, context.Document);
    }

    private OpenApiResponse Problem(IReadOnlyList<Problem> problems)
    {
        var retry = problems.Any(p => p.RetryAfter is not null)
            ? [new HeaderDocs("Retry-After", "The seconds to wait before a retry.", "1")]
            : Array.Empty<HeaderDocs>();
        var own = problems.Select(p => p.Header)
            .OfType<(string Name, string Value)>()
            .Select(h => new HeaderDocs(h.Name, "The values that the node accepts.", h.Value));
        return new()
        {
            Description = string.Join(" ", problems.Select(p => $"`{p.Type}`: {p.Title}").Distinct()),
            Headers = Headers(problems[0].Status, [.. retry, .. own]),
            Content = _isHead ? null : Content(problems),
        };
    }

    /// <param name="own">The headers of this response only.</param>
    private Dictionary<string, IOpenApiHeader> Headers(int status, IEnumerable<HeaderDocs> own)
    {
        var ofRoute = docs.Headers.Where(h => h.On is [] ? status != StatusCodes.Status500InternalServerError : h.On.Contains(status));
        var headers = own.Concat(ofRoute).ToDictionary(h => h.Name, IOpenApiHeader (h) => Header(h));
        foreach (var (name, header) in Shared(SharedHeaders))
        {
            headers[name] = header;
        }

        return headers;
    }

    /// <summary>Returns references to the headers, so that each is defined only once in the document.</summary>
    private Dictionary<string, IOpenApiHeader> Shared(IEnumerable<HeaderDocs> headers) =>
        headers.ToDictionary(header => header.Name, IOpenApiHeader (header) =>
        {
            context.Document.AddComponent(header.Name, Header(header));
            return new OpenApiHeaderReference(header.Name, context.Document);
        });

    private static OpenApiHeader Header(HeaderDocs header) => new()
    {
        Description = header.Description,
        Schema = new OpenApiSchema { Type = JsonSchemaType.String },
        Example = JsonValue.Create(header.Example),
    };

    private Dictionary<string, IOpenApiMediaType>? Content(ResponseDocs answer)
    {
        var content = new Dictionary<string, IOpenApiMediaType>();
        if (answer.Example is { } json)
        {
            content[RequestBodyReader.MediaType] = new OpenApiMediaType { Schema = Schema(answer.Schema), Example = JsonNode.Parse(json) };
        }

        if (answer.Text is var (type, text))
        {
            content[type] = new OpenApiMediaType
            {
                Schema = new OpenApiSchema { Type = JsonSchemaType.String, Format = text is null ? "binary" : null },
                Example = JsonValue.Create(text),
            };
        }

        return content.Count == 0 ? null : content;
    }

    /// <summary>The schema lists the problem types of this response, so that typed clients can distinguish them.</summary>
    private Dictionary<string, IOpenApiMediaType> Content(IReadOnlyList<Problem> problems) => new()
    {
        [ProblemType] = new OpenApiMediaType
        {
            Schema = new OpenApiSchema
            {
                AllOf =
                [
                    Schema(typeof(ProblemBody)),
                    new OpenApiSchema
                    {
                        Type = JsonSchemaType.Object,
                        Properties = new Dictionary<string, IOpenApiSchema>
                        {
                            ["type"] = new OpenApiSchema
                            {
                                Type = JsonSchemaType.String,
                                Enum = [.. problems.Select(p => p.Type).Distinct().Select(type => (JsonNode)JsonValue.Create(type))],
                            },
                        },
                    },
                ],
            },
            Examples = problems.DistinctBy(p => p.Type).ToDictionary(p => p.Type, IOpenApiExample (p) => new OpenApiExample
            {
                Summary = p.Title,
                Value = JsonNode.Parse(p.Render("http://127.0.0.1:8081")),
            }),
        },
    };

    private IOpenApiSchema Schema(Type? type) => context.SchemaGenerator.GenerateSchema(type ?? typeof(object), context.SchemaRepository);
}
