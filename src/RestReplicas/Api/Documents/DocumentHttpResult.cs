using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Documents;

/// <summary>A document, byte for byte as it was stored; or 304 with only its validators, if the client already has it.</summary>
public sealed record DocumentHttpResult(StoredDocument Document, ContentEncoding Coding, bool NotModified) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        // Step 7 of "The life of a read" (docs/contribute/development.md): the client gets the stored bytes.
        var body = NotModified || Coding == ContentEncoding.Identity ? Document.Body : await Compress(httpContext);
        var response = httpContext.Response;
        response.Headers.ETag = EntityTags.Of(Document.Version, Coding);
        response.Headers.LastModified = HttpDate(Document.UpdatedAt);

        // Always sent, so that a missing header means a proxy.
        response.Headers[ReplicaHeaders.Expires] = Document.ExpiresAt is { } expiry ? Rfc3339.Of(expiry) : "never";
        response.Headers.Expires = Document.ExpiresAt is { } time ? HttpDate(time) : null;
        if (Document.UpdatedBy is { } author)
        {
            response.Headers[ReplicaHeaders.UpdatedBy] = ActorHeader.EncodeAuthor(author);
        }

        if (NotModified)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        response.Headers.ContentEncoding = Coding == ContentEncoding.Identity ? null : ContentEncodings.NameOf(Coding);
        response.ContentType = ContentTypes.Json;
        response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(httpContext.Request.Method))
        {
            await ResponsePieces.Write(httpContext, response.Body, body, CancellationToken.None);
        }
    }

    private ValueTask<ReadOnlyMemory<byte>> Compress(HttpContext context) =>
        RequestWork.Of(context).Run(context, Document.Body.Length, () => ContentEncodings.Encode(Coding, Document.Body));

    private static string HttpDate(long milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("R", CultureInfo.InvariantCulture);
}
