using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.BulkChanges;

/// <summary>Reads the Idempotency-Key of a change of many documents. Its fingerprint covers the query, but no cursor or limit.</summary>
internal static class BulkChangeKey
{
    /// <param name="route">The path of the request in its usual spelling.</param>
    /// <param name="patch">The text of the patch; empty for other changes.</param>
    public static (IdempotencyKey? Key, Problem? Problem) Read(
        HttpRequest request, string route, QueryStringReader query, QueryRequest list, ReadOnlyMemory<byte> patch = default)
    {
        // A query from a body may be large, and the path stays in memory until the response is sent.
        var path = query.IsFromBody
            ? $"{route}?{Convert.ToHexString(SHA256.HashData(list.QueryKey.Span))}&{query.Text(ExpiryText.Name)}"
            : $"{route}?{Convert.ToHexString(list.QueryKey.Span)}";
        var problem = IdempotencyKeyHeader.Read(request, path, patch, out var key);
        return (key, problem);
    }
}
