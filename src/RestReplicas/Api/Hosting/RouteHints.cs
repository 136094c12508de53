namespace RestReplicas.Api.Hosting;

/// <summary>
/// Suggests the route that a client may have meant by an unsupported method. Each hint is empty, or a space and a sentence.
/// </summary>
internal static class RouteHints
{
    public static string OfMethod(string method, PathString path) => NamesIn(path) switch
    {
        ["v1", [not '_', ..] collection] => $" Name the document: /v1/{collection}/{{id}}.",
        ["v1", [not '_', ..] collection, _] when HttpMethods.IsPost(method) =>
            $" PUT stores a document under the id in the URL, and POST /v1/{collection} generates an id. "
            + """PATCH updates a document: {"$inc": {"stock": 1}}. """
            + $"POST /v1/{collection}/_update updates the first match, or creates it. "
            + $"Search for documents with GET /v1/{collection}, or POST /v1/{collection}/_find.",
        _ => "",
    };

    private static string[] NamesIn(PathString path) => path.Value?.Split('/', StringSplitOptions.RemoveEmptyEntries) ?? [];
}
