namespace RestReplicas.Model.Values;

/// <summary>A stored document keeps a query from giving the right result. The message is for the client.</summary>
/// <param name="parameter">The part of the request that causes it.</param>
public sealed class RefusedQueryException(string parameter, string message) : Exception(message)
{
    public string Parameter => parameter;

    public static RefusedQueryException OfFilter(string id) => new(
        "where",
        $"The filter takes too much work for the document '{id}'. Use fewer conditions or simpler patterns, or rule that document out "
        + $$$"""with a first condition such as {".id": {"$ne": "{{{id}}}"}}.""");

    public static RefusedQueryException OfRows(string id) => new(
        "group",
        $"The array of the document '{id}' has more elements or different values than a page of an aggregation can take. "
        + $"Name fewer paths, or leave that document out: .id[ne]={Uri.EscapeDataString(id)}.");
}
