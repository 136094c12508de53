using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents.Guard;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Erasures;

/// <summary>The parsed body of <c>_erase</c>.</summary>
internal sealed record ErasureParameters(QueryRequest List, bool IsPreview, bool MeansAll, string? Cursor)
{
    /// <summary>The bytes that a cursor belongs to. The cursor of a preview would make an erasure skip documents.</summary>
    public byte[] QueryKey => [.. IsPreview ? "preview"u8 : "erasure"u8, .. List.QueryKey.Span];

    /// <summary>Returns null after an error, which is recorded in <paramref name="query"/>.</summary>
    public static ErasureParameters? Read(QueryStringReader query, string collection, DocumentOptions limits)
    {
        var isPreview = query.Text(QueryField.Preview.Parameter) is not null;
        var meansAll = BulkChangeHandler.MeansAll(query);
        var cursor = query.Text(QueryField.ErasureCursor.Parameter);
        return QueryRequest.Read(query, collection, limits) is { } list ? new(list, isPreview, meansAll, cursor) : null;
    }

    public GuardedQuery ToSearch(DocumentReader reader) => new(List.Query, new ChangeRules(List, MeansAll, patch: null, reader).List);
}
