using RestReplicas.Api.Http.Parameters;
using RestReplicas.Documents;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Documents;

/// <summary>If a new document has a member <c>id</c>, tells the client that POST stores the document under another id.</summary>
internal static class OwnIdHint
{
    private static readonly FieldPath[] Ids = [FieldPath.Of("id"), FieldPath.Of("_id")];

    /// <param name="body">A document. Large ones are not searched.</param>
    public static string? Of(string collection, ReadOnlySpan<byte> body, ExtendedIds extendedIds)
    {
        foreach (var path in body.Length <= WorkBudget.QuickBytes ? Ids : [])
        {
            var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = 1024 });
            if (path.Find(ref reader) && reader.TokenType is JsonTokenType.String or JsonTokenType.Number)
            {
                var id = reader.TokenType == JsonTokenType.String ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);
                return NameRules.CheckId(id) is null && extendedIds.CanCreate(id)
                    ? $"POST generates an id, even if the document contains one. PUT /v1/{collection}/{id} stores it under its own id."
                    : null;
            }
        }

        return null;
    }
}
