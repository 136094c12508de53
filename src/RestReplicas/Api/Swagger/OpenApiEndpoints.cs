using Microsoft.OpenApi;
using RestReplicas.Api.Batches;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace RestReplicas.Api.Swagger;

/// <summary>Maps Swagger UI and the OpenAPI document, which is generated from the routes and their <see cref="RouteDocs"/>.</summary>
public static class OpenApiEndpoints
{
    internal const string Version = "v1";

    /// <summary>The ways to send a key.</summary>
    internal static readonly string[] SecuritySchemes = ["ApiKey", "Bearer"];

    private const string NotChecked =
        "Optional, and not checked: every client has access. An `Idempotency-Key` applies only to requests with the same credentials.";

    private static readonly (string Name, string Description)[] Tags =
    [
        ("Documents", "JSON objects in collections. A collection exists once it holds a document."),
        ("Cluster", "For operators: the status of every node, the leader and the voters."),
        ("Health", "For load balancers: 200 or 503, served from memory, so they can be polled several times a second."),
    ];

    private static OpenApiSchema AnyObject => new() { Type = JsonSchemaType.Object, AdditionalProperties = new OpenApiSchema() };

    public static WebApplicationBuilder AddOpenApi(this WebApplicationBuilder builder)
    {
        builder.Services.AddEndpointsApiExplorer();
        builder.Services.AddSingleton<DocumentedLimits>();
        builder.Services.AddSingleton<OpenApiDocuments>();
        builder.Services.AddSwaggerGen();
        var comments = Path.Combine(builder.Environment.ContentRootPath, $"{typeof(OpenApiEndpoints).Assembly.GetName().Name}.xml");
        builder.Services.AddOptions<SwaggerGenOptions>().Configure<AccessOptions>((swagger, access) =>
        {
            swagger.SwaggerDoc(Version, new OpenApiInfo
            {
                Title = "RestReplicas",
                Version = ProductVersion.Version,
                Description =
                    "JSON documents, replicated. Any node accepts any request. If it cannot respond, it redirects to the leader (307). "
                    + "Every error is a problem (RFC 9457), whose `outcome` says whether a write happened: "
                    + "503, 429 and 507 mean that it certainly did not; 502 and 504 that it may have. "
                    + "An unsupported method gets 405 with `Allow`; OPTIONS returns 204 with the same header. "
                    + "The nodes' own web pages and those in `Access:Origins` may send requests without cookies, "
                    + "and read every header (CORS). Without API keys, so may pages on loopback. "
                    + "With keys and an empty `Access:Origins`, any page may do that, except change or copy the cluster. "
                    + $"To generate a client in C# or Java, use `/swagger/{Version}/generators.json`: the same routes, "
                    + "with one type for all problems.",
            });
            swagger.OperationFilter<RouteOperationFilter>();
            var key = access.NeedsKey ? "An API key: `rr_…`." : NotChecked;
            swagger.AddSecurityDefinition(SecuritySchemes[0], new OpenApiSecurityScheme
            {
                Type = SecuritySchemeType.ApiKey,
                In = ParameterLocation.Header,
                Name = "X-Api-Key",
                Description = $"{key} A follower may redirect a request that has it.",
            });
            swagger.AddSecurityDefinition(SecuritySchemes[1], new OpenApiSecurityScheme
            {
                Type = SecuritySchemeType.Http,
                Scheme = "bearer",
                Description = $"{key} Recommended: a follower forwards a request that has it, so the client meets no redirect.",
            });
            swagger.CustomOperationIds(RouteOperationFilter.IdOf);
            swagger.CustomSchemaIds(SchemaNames.Of);
            swagger.SupportNonNullableReferenceTypes();
            swagger.NonNullableReferenceTypesAsRequired();
            swagger.MapType<object>(() => AnyObject); // object is the type of documents
            swagger.UseAllOfToExtendReferenceSchemas(); // a reference alone cannot be nullable
            swagger.IncludeXmlComments(comments);
        });
        return builder;
    }

    public static void MapOpenApi(this WebApplication app)
    {
        var swagger = app.MapGroup($"/swagger/{Version}").ExcludeFromDescription();
        swagger.MapGet("/swagger.json", (HttpContext context, OpenApiDocuments documents) => documents.Send(context, toGenerator: false));
        swagger.MapGet("/generators.json", (HttpContext context, OpenApiDocuments documents) => documents.Send(context, toGenerator: true));
        swagger.MapGet("/page.json", (HttpContext context, OpenApiDocuments documents) => documents.SendToPage(context));
        swagger.MapGet("/servers.json", (HttpContext context, OpenApiDocuments documents) => documents.SendServers(context));

        // Swagger UI, with a script and a style sheet of its own (wwwroot/swagger).
        app.UseWhen(context => context.Request.Path.StartsWithSegments("/swagger"), swagger =>
        {
            swagger.Use((context, next) =>
            {
                // Swagger UI sets styles in its HTML.
                DashboardEndpoints.Protect(context.Response.Headers, styles: "'self' 'unsafe-inline'");
                return next(context);
            });
            swagger.UseSwaggerUI(ui =>
            {
                ui.RoutePrefix = "swagger";
                ui.DocumentTitle = "RestReplicas";
                ui.SwaggerEndpoint($"{Version}/page.json", "RestReplicas");
                ui.DisplayRequestDuration();
                ui.EnableTryItOutByDefault();
                ui.DefaultModelsExpandDepth(-1); // each operation shows its own schemas
                ui.InjectStylesheet("page.css");
                ui.HeadContent += """<meta name="viewport" content="width=device-width, initial-scale=1">""";
                ui.HeadContent += """<script src="page.js"></script>""";
            });
        });
    }

    /// <summary>Adds the parts that all routes share, and the rules of batches that types cannot express.</summary>
    internal static void Complete(OpenApiDocument document, DocumentedLimits limits)
    {
        var schemas = document.Components!.Schemas!;
        document.Tags = Tags.Select(tag => new OpenApiTag { Name = tag.Name, Description = tag.Description }).ToHashSet();
        document.Security = [new(), .. SecuritySchemes.Select(scheme => new OpenApiSecurityRequirement { [new(scheme, document)] = [] })];

        // In OpenAPI 3.0, only a schema with a type can be nullable. Swashbuckle omits the type beside a reference and for
        // arbitrary values.
        var properties = schemas.Values.SelectMany(schema => schema.Properties?.Values ?? []);
        foreach (var property in properties.OfType<OpenApiSchema>().Where(property => property.Type == JsonSchemaType.Null))
        {
            property.Type = property.AllOf is [_, ..] ? JsonSchemaType.Object | JsonSchemaType.Null : null;
        }

        var operations = Member(nameof(BatchToRun), "operations");
        operations.MinItems = 1;
        operations.MaxItems = limits.Documents.MaxBatchOperations;
        Member(nameof(BatchToRunOperation), "op").Enum = [.. BatchDocs.Operations.Select(op => (JsonNode)JsonValue.Create(op))];
        foreach (var name in new[] { SharedDocs.Collection, SharedDocs.Id })
        {
            var member = Member(nameof(BatchToRunOperation), name.Name);
            member.Pattern = name.Pattern;
            member.MinLength = name.Length?.Min;
            member.MaxLength = name.Length?.Max;
        }

        OpenApiSchema Member(string schema, string name) => (OpenApiSchema)schemas[schema].Properties![name];
    }
}
