using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.WebUtilities;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Queries;

/// <summary>Writes a page of documents. A document that does not change between pages is returned exactly once.</summary>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
/// <param name="Fields">The members to return of each document; null for whole documents.</param>
/// <param name="Hint">A hint at a possible mistake in the request; null if there is none.</param>
public sealed record PageHttpResult(QueryResult.Page Page, string? Next, Projection? Fields, ContentEncoding Coding, string? Hint) : IResult
{
    /// <summary>Whether the items are versions of one document. Each then has the time when it was replaced or deleted.</summary>
    public bool IsOfVersions { get; init; }

    /// <summary>The members to leave out of each document; null for none.</summary>
    public Omission? Omitted { get; init; }

    /// <summary>The fields that the preview of a restore adds to a list.</summary>
    public IReadOnlyList<(string Name, object Value)> MoreFields { get; init; } = [];

    private const int FlushAt = 64 * 1024;

    // The members that every item has.
    private static readonly JsonEncodedText IdName = JsonEncodedText.Encode("id");
    private static readonly JsonEncodedText VersionName = JsonEncodedText.Encode("version");
    private static readonly JsonEncodedText UpdatedAtName = JsonEncodedText.Encode("updatedAt");
    private static readonly JsonEncodedText DocumentName = JsonEncodedText.Encode("document");

    /// <summary>Skips validation: large documents bypass the writer, so it would see a member without a value.</summary>
    private static readonly JsonWriterOptions Unchecked = new()
    {
        SkipValidation = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = ContentTypes.Json;
        var hasLink = Next is not null && RequestBody.Of(httpContext).IsEmpty; // a URL cannot repeat a query that is in the body
        response.Headers.Link = hasLink ? $"<{NextUrl(httpContext.Request)}>; rel=\"next\"" : null;
        response.Headers.ContentEncoding = Coding == ContentEncoding.Identity ? null : ContentEncodings.NameOf(Coding);
        if (Page.Count is { IsExact: true } exact)
        {
            response.Headers["Preference-Applied"] = "count=exact";

            // Also here, because a response to HEAD has no body.
            response.Headers["X-Total-Count"] = exact.Documents.ToString(CultureInfo.InvariantCulture);
        }

        if (HttpMethods.IsHead(httpContext.Request.Method))
        {
            return;
        }

        await using var encoder = Coding == ContentEncoding.Identity ? null : ContentEncodings.Encode(Coding, response.Body);
        await using var json = encoder is null
            ? new Utf8JsonWriter(response.BodyWriter, Unchecked)
            : new Utf8JsonWriter(encoder, Unchecked);
        json.WriteStartObject();
        json.WriteStartArray("items");
        foreach (var document in Page.Items)
        {
            json.WriteStartObject();
            WriteFacts(json, document);
            json.WritePropertyName(DocumentName);
            var body = Fields?.Of(document.Body) ?? Omitted?.Of(document.Body) ?? document.Body;
            if (body.Length <= ResponsePieces.Size)
            {
                json.WriteRawValue(body.Span, skipInputValidation: true);
            }
            else
            {
                await json.FlushAsync(httpContext.RequestAborted);
                await ResponsePieces.Write(httpContext, encoder ?? response.Body, body, httpContext.RequestAborted);
            }

            json.WriteEndObject();
            if (json.BytesPending > FlushAt)
            {
                await json.FlushAsync(httpContext.RequestAborted);
            }
        }

        json.WriteEndArray();
        json.WriteString("next", Next);
        if (Page.Count is { } count)
        {
            json.WriteNumber("count", count.Documents);
            json.WriteBoolean("countIsExact", count.IsExact);
        }

        foreach (var (name, value) in MoreFields)
        {
            // Serializing into the writer would flush it synchronously, which the server does not allow.
            json.WritePropertyName(name);
            json.WriteRawValue(JsonSerializer.SerializeToUtf8Bytes(value, JsonSerializerOptions.Web), skipInputValidation: true);
        }

        if (Hint is not null)
        {
            json.WriteString("hint", Hint);
        }

        json.WriteEndObject();
        await json.FlushAsync(httpContext.RequestAborted);
    }

    /// <summary>Writes the members of an item before its document.</summary>
    private void WriteFacts(Utf8JsonWriter json, StoredDocument document)
    {
        if (!IsOfVersions)
        {
            json.WriteString(IdName, document.Id);
        }

        json.WriteString(VersionName, document.Version.ToString());
        json.WriteString(UpdatedAtName, Rfc3339.Of(document.UpdatedAt));
        if (document.UpdatedBy is { } author)
        {
            json.WriteString("updatedBy", author);
        }

        if (IsOfVersions)
        {
            json.WriteString("until", document.End is { } end ? Rfc3339.Of(end.Time) : null);
            if (document.DeletedBy is { } deleter)
            {
                json.WriteString("deletedBy", deleter);
            }
        }

        if (document.ExpiresAt is { } time)
        {
            json.WriteString("expiresAt", Rfc3339.Of(time));
        }
    }

    /// <summary>The URL of this request, with the cursor of the next page.</summary>
    private string NextUrl(HttpRequest request)
    {
        var query = new QueryBuilder();
        foreach (var pair in new QueryStringEnumerable(request.QueryString.Value))
        {
            if (pair.DecodeName().Span is not "cursor")
            {
                query.Add(pair.DecodeName().ToString(), pair.DecodeValue().ToString());
            }
        }

        query.Add("cursor", Next!);
        return request.Path.ToUriComponent() + query.ToQueryString();
    }
}

/// <summary>A page of documents.</summary>
/// <param name="Items">The matching documents of this page.</param>
/// <param name="Next">The <c>cursor</c> of the next page; null after the last.</param>
/// <param name="Count">With <c>Prefer: count=exact</c>: how many documents match, on all pages.</param>
/// <param name="CountIsExact">False only in a preview of several pages, or if a count with <c>Prefer: partial</c> has stopped.</param>
/// <param name="Hint">Why the page may be empty or in an unexpected order, and what to write instead.</param>
public sealed record PageBody(IReadOnlyList<PageItem> Items, string? Next, long? Count, bool? CountIsExact, string? Hint);

/// <param name="Id">The document's id.</param>
/// <param name="Version">The document's version, which is the position of its last write.</param>
/// <param name="UpdatedAt">The time when the version was written, by the cluster's clock.</param>
/// <param name="Document">The document, byte for byte.</param>
/// <param name="ExpiresAt">When the document expires; left out if never.</param>
/// <param name="UpdatedBy">Who wrote the version: the name of the API key, then <c>/</c> and the user, if the program named one.</param>
public sealed record PageItem(
    string Id, string Version, DateTimeOffset UpdatedAt, object Document, DateTimeOffset? ExpiresAt, string? UpdatedBy);
