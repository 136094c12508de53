using RestReplicas.Api.Access;
using RestReplicas.Api.Batches;
using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Changes;
using RestReplicas.Api.Constraints;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Erasures;
using RestReplicas.Api.FirstMatches;
using RestReplicas.Api.History;
using RestReplicas.Api.Http;
using RestReplicas.Api.Indexes;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Retries;

namespace RestReplicas.Api;

/// <summary>Maps the routes under <c>/v1</c>.</summary>
public static class V1Endpoints
{
    private static readonly string[] Read = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>The service's own routes, which also match those of collections and documents, and the methods that they allow.</summary>
    private static readonly (string Route, string Allowed)[] ServiceRoutes =
    [
        ("/_batch", "POST"),
        ("/_changes", "GET, HEAD"),
        ("/{collection}/_changes", "GET, HEAD"),
        ("/_positions/{position}", "GET, HEAD"),
        ("/{collection}/_indexes", "GET, HEAD"),
        ("/{collection}/_find", "POST"),
        ("/{collection}/_delete", "POST"),
        ("/{collection}/_patch", "POST"),
        ("/{collection}/_update", "POST"),
        ("/{collection}/_restore", "POST"),
        ("/{collection}/_erase", "POST"),
        ("/{collection}/_validate", "POST"),
    ];

    public static void MapDocuments(this IEndpointRouteBuilder routes)
    {
        var v1 = routes.MapGroup("/v1").WithTags("Documents");
        var services = routes.ServiceProvider;
        MapStore(v1, services);
        MapCollections(v1, services);
        MapHistory(v1, services);
        MapIndexes(v1, services);
        MapSchemas(v1, services);
        MapSingleDocuments(v1, services);
        RefuseOtherMethods(v1);
    }

    /// <summary>
    /// Maps the routes without a collection. If the context is a handler's only parameter, the compiler converts the handler to a
    /// <see cref="RequestDelegate"/>, whose result is dropped. So such handlers take a service, too.
    /// </summary>
    private static void MapStore(RouteGroupBuilder v1, IServiceProvider services)
    {
        var positions = services.GetRequiredService<PositionHandler>();

        v1.MapMethods("/", Read, (HttpContext context, CollectionListHandler collections) => collections.Get(context))
            .WithMetadata(DocumentDocs.Collections, KeyRequirement.Read);
        v1.MapMethods("/_positions/{position}", Read, positions.Get)
            .WithMetadata(DocumentDocs.Position, KeyRequirement.ReadOrWrite);
        v1.MapPost("/_batch", (HttpContext context, BatchHandler batches) => batches.Post(context))
            .WithMetadata(BatchDocs.Post, KeyRequirement.ReadOrWrite);
        v1.MapMethods("/_changes", Read, (HttpContext context, ChangeFeedHandler feed) => feed.Get(collection: null, context))
            .WithMetadata(ChangeDocs.All, KeyRequirement.Read);
    }

    private static void MapCollections(RouteGroupBuilder v1, IServiceProvider services)
    {
        var feed = services.GetRequiredService<ChangeFeedHandler>();
        var lists = services.GetRequiredService<QueryHandler>();
        var aggregations = services.GetRequiredService<AggregationHandler>();
        var writes = services.GetRequiredService<DocumentWriteHandler>();
        var collections = services.GetRequiredService<BulkChangeHandler>();
        var firstMatches = services.GetRequiredService<FirstMatchHandler>();

        v1.MapMethods("/{collection}/_changes", Read, feed.Get).WithMetadata(ChangeDocs.OfCollection, KeyRequirement.Read);
        v1.MapMethods("/{collection}", Read, lists.List).WithMetadata(QueryDocs.List, KeyRequirement.Read);
        v1.MapMethods("/{collection}/_summary", Read, aggregations.Get).WithMetadata(AggregationDocs.Get, KeyRequirement.Read);
        v1.MapPost("/{collection}", writes.Post).WithMetadata(DocumentDocs.Post, KeyRequirement.Write);
        v1.MapDelete("/{collection}", collections.Delete).WithMetadata(BulkChangeDocs.Delete, KeyRequirement.Write);
        v1.MapPatch("/{collection}", collections.PatchMatching).WithMetadata(BulkChangeDocs.Patch, KeyRequirement.Write);

        // The same, with the query in the body.
        v1.MapPost("/{collection}/_find", lists.Find).WithMetadata(QueryDocs.Find, KeyRequirement.Read, new OnlyReads());
        v1.MapPost("/{collection}/_summary", aggregations.Post).WithMetadata(AggregationDocs.Post, KeyRequirement.Read, new OnlyReads());
        v1.MapPost("/{collection}/_delete", collections.DeleteWhere).WithMetadata(BulkChangeDocs.DeleteWhere, KeyRequirement.Write);
        v1.MapPost("/{collection}/_patch", collections.PatchWhere).WithMetadata(BulkChangeDocs.PatchWhere, KeyRequirement.Write);
        v1.MapPost("/{collection}/_update", firstMatches.Post).WithMetadata(FirstMatchDocs.Post, KeyRequirement.Write);
    }

    private static void MapSchemas(RouteGroupBuilder v1, IServiceProvider services)
    {
        var schemas = services.GetRequiredService<SchemaHandler>();
        var validation = services.GetRequiredService<ValidationHandler>();

        v1.MapMethods("/{collection}/_schema", Read, schemas.Get).WithMetadata(SchemaDocs.Get, KeyRequirement.Read);
        v1.MapPut("/{collection}/_schema", schemas.Put).WithMetadata(SchemaDocs.Put, KeyRequirement.Write);
        v1.MapDelete("/{collection}/_schema", schemas.Delete).WithMetadata(SchemaDocs.Delete, KeyRequirement.Write);
        v1.MapPost("/{collection}/_validate", validation.Post).WithMetadata(SchemaDocs.Validate, KeyRequirement.Read, new OnlyReads());
    }

    private static void MapHistory(RouteGroupBuilder v1, IServiceProvider services)
    {
        var restores = services.GetRequiredService<RestoreHandler>();
        var history = services.GetRequiredService<HistoryHandler>();
        var erasures = services.GetRequiredService<ErasureHandler>();

        v1.MapPost("/{collection}/_restore", restores.Restore).WithMetadata(HistoryDocs.Restore, KeyRequirement.Write);
        v1.MapMethods("/{collection}/{id}/_versions", Read, history.Versions).WithMetadata(HistoryDocs.Versions, KeyRequirement.Read);
        v1.MapDelete("/{collection}/{id}/_versions", history.Forget).WithMetadata(HistoryDocs.Forget, KeyRequirement.Write);
        v1.MapPost("/{collection}/_erase", erasures.Post).WithMetadata(ErasureDocs.Post, KeyRequirement.Write);
    }

    private static void MapIndexes(RouteGroupBuilder v1, IServiceProvider services)
    {
        var indexes = services.GetRequiredService<IndexHandler>();

        v1.MapMethods("/{collection}/_indexes", Read, indexes.List).WithMetadata(IndexDocs.List, KeyRequirement.Read);
        v1.MapMethods("/{collection}/_indexes/{name}", Read, indexes.Get).WithMetadata(IndexDocs.Get, KeyRequirement.Read);
        v1.MapPut("/{collection}/_indexes/{name}", indexes.Put).WithMetadata(IndexDocs.Put, KeyRequirement.Write);
        v1.MapDelete("/{collection}/_indexes/{name}", indexes.Delete).WithMetadata(IndexDocs.Delete, KeyRequirement.Write);
    }

    private static void MapSingleDocuments(RouteGroupBuilder v1, IServiceProvider services)
    {
        var reads = services.GetRequiredService<DocumentReadHandler>();
        var writes = services.GetRequiredService<DocumentWriteHandler>();
        var document = new DocumentRoute();

        v1.MapMethods("/{collection}/{id}", Read, reads.Get).WithMetadata(DocumentDocs.Get, KeyRequirement.Read, document);
        v1.MapPut("/{collection}/{id}", writes.Put).WithMetadata(DocumentDocs.Put, KeyRequirement.Write, document);
        v1.MapPatch("/{collection}/{id}", writes.Patch).WithMetadata(DocumentDocs.Patch, KeyRequirement.Write, document);
        v1.MapDelete("/{collection}/{id}", writes.Delete).WithMetadata(DocumentDocs.Delete, KeyRequirement.Write, document);
    }

    /// <summary>
    /// Without these routes, another method on a path of the service would match a document route, and the response would list that
    /// route's methods.
    /// </summary>
    private static void RefuseOtherMethods(RouteGroupBuilder v1)
    {
        foreach (var (route, allowed) in ServiceRoutes)
        {
            v1.Map(route, (HttpContext context) =>
            {
                context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
                context.Response.Headers.Allow = allowed;
            }).ExcludeFromDescription();
        }
    }
}
