using RestReplicas.Api.Access;
using RestReplicas.Api.Batches;
using RestReplicas.Api.Changes;
using RestReplicas.Api.Collections;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Indexes;
using RestReplicas.Api.Lists;
using RestReplicas.Api.Past;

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
        ("/{collection}/_restore", "POST"),
    ];

    public static void MapDocuments(this IEndpointRouteBuilder routes)
    {
        var v1 = routes.MapGroup("/v1").WithTags("Documents");
        var (documents, writes, indexes, summaries, past) = (Find<DocumentReadHandler>(), Find<DocumentWriteHandler>(), Find<IndexHandler>(), Find<SummaryHandler>(), Find<PastHandler>());

        // If the context is a handler's only parameter, the compiler converts the handler to a RequestDelegate, whose result is dropped. So such
        // handlers take a service, too.
        v1.MapMethods("/", Read, (HttpContext context, DocumentReadHandler reads) => reads.Collections(context))
            .WithMetadata(DocumentDocs.Collections, KeyRequirement.Read);
        v1.MapMethods("/_positions/{position}", Read, Find<PositionHandler>().Get).WithMetadata(DocumentDocs.Position, KeyRequirement.ReadOrWrite);
        v1.MapPost("/_batch", (HttpContext context, BatchHandler batches) => batches.Post(context)).WithMetadata(BatchDocs.Post, KeyRequirement.ReadOrWrite);
        v1.MapMethods("/_changes", Read, (HttpContext context, ChangeFeedHandler feed) => feed.Get(null, context)).WithMetadata(ChangeDocs.All, KeyRequirement.Read);
        v1.MapMethods("/{collection}/_changes", Read, Find<ChangeFeedHandler>().Get).WithMetadata(ChangeDocs.OfCollection, KeyRequirement.Read);
        v1.MapMethods("/{collection}", Read, Find<ListHandler>().List).WithMetadata(ListDocs.List, KeyRequirement.Read);
        v1.MapMethods("/{collection}/_summary", Read, (string collection, HttpContext context) => context.Request.Path.Value!.TrimEnd('/').Split('/')[^1] is var id && id == "_summary"
            ? summaries.Get(collection, context)
            : documents.Get(collection, id, context)) // routing ignores case, and a document may be called _Summary
            .WithMetadata(SummaryDocs.Get, KeyRequirement.Read);
        v1.MapPost("/{collection}", writes.Post).WithMetadata(DocumentDocs.Post, KeyRequirement.Write);
        v1.MapDelete("/{collection}", Find<CollectionWriteHandler>().Delete).WithMetadata(CollectionDocs.Delete, KeyRequirement.Write);
        v1.MapPatch("/{collection}", Find<CollectionWriteHandler>().PatchMatching).WithMetadata(CollectionDocs.Patch, KeyRequirement.Write);
        v1.MapPost("/{collection}/_restore", Find<RestoreHandler>().Restore).WithMetadata(PastDocs.Restore, KeyRequirement.Write);
        v1.MapMethods("/{collection}/{id}/_versions", Read, past.Versions).WithMetadata(PastDocs.Versions, KeyRequirement.Read);
        v1.MapDelete("/{collection}/{id}/_versions", past.Forget).WithMetadata(PastDocs.Forget, KeyRequirement.Write);
        v1.MapMethods("/{collection}/_indexes", Read, indexes.List).WithMetadata(IndexDocs.List, KeyRequirement.Read);
        v1.MapMethods("/{collection}/_indexes/{name}", Read, indexes.Get).WithMetadata(IndexDocs.Get, KeyRequirement.Read);
        v1.MapPut("/{collection}/_indexes/{name}", indexes.Put).WithMetadata(IndexDocs.Put, KeyRequirement.Write);
        v1.MapDelete("/{collection}/_indexes/{name}", indexes.Delete).WithMetadata(IndexDocs.Delete, KeyRequirement.Write);
        v1.MapMethods("/{collection}/{id}", Read, documents.Get).WithMetadata(DocumentDocs.Get, KeyRequirement.Read);
        v1.MapPut("/{collection}/{id}", writes.Put).WithMetadata(DocumentDocs.Put, KeyRequirement.Write);
        v1.MapPatch("/{collection}/{id}", writes.Patch).WithMetadata(DocumentDocs.Patch, KeyRequirement.Write);
        v1.MapDelete("/{collection}/{id}", writes.Delete).WithMetadata(DocumentDocs.Delete, KeyRequirement.Write);

        // Without these, another method on such a path would match a document route, and the response would list that
        // route's methods.
        foreach (var (route, allowed) in ServiceRoutes)
        {
            v1.Map(route, (HttpContext context) =>
            {
                context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
                context.Response.Headers.Allow = allowed;
            }).ExcludeFromDescription();
        }

        T Find<T>()
            where T : notnull => routes.ServiceProvider.GetRequiredService<T>();
    }
}
