using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Documents.Json;
using BadHttpRequestException = Microsoft.AspNetCore.Http.BadHttpRequestException;

namespace RestReplicas.Api.Http.Bodies;

/// <summary>
/// Reads a request body and checks its media type, encoding, size and content. If the body is shorter than its
/// Content-Length or arrives too slowly, a <see cref="BadHttpRequestException"/> is thrown, which becomes <see cref="Problems.Of"/>.
/// </summary>
public sealed class RequestBodyReader(Admission admission, RepeatedWrites repeated, RequestWork work, IOptions<KestrelServerOptions> server)
{
    public const string MediaType = "application/json";

    /// <summary>The initial size of the buffer for a body, the same as that of Kestrel's buffers.</summary>
    private const int FirstBytes = 4096;

    private static readonly string[] OfDocuments = [MediaType];

    /// <summary>Reads a document.</summary>
    /// <param name="mediaTypes">Null for that of documents.</param>
    public async ValueTask<RequestBody> Read(HttpRequest request, DocumentOptions limits, string[]? mediaTypes = null)
    {
        var body = await ReadBytes(request, limits.MaxBytes, mediaTypes ?? OfDocuments);
        var problem = body.Problem;
        if (problem is null)
        {
            var json = body.Bytes;
            var fault = await work.Run(request.HttpContext, json.Length, () => DocumentValidator.FindFault(json, limits.MaxDepth));
            problem = fault is null ? null : Problems.InvalidDocument(fault);
        }

        return problem is null ? body : ImportHint.AddTo(problem, body.Bytes, request);
    }

    /// <summary>
    /// Reads and decompresses a body of one of these media types, up to <paramref name="limit"/> bytes. Removes a byte order mark, and
    /// keeps the rest unchanged. The body stays in memory until the response is sent.
    /// </summary>
    /// <param name="mediaTypes">Null if the caller checks the type.</param>
    public async ValueTask<RequestBody> ReadBytes(HttpRequest request, int limit, string[]? mediaTypes)
    {
        var encoding = ContentEncoding.Identity;
        var wrongType = mediaTypes is null ? null : CheckType(request, mediaTypes);
        if ((CheckRange(request) ?? wrongType ?? CheckEncoding(request, out encoding)) is { } problem)
        {
            return problem;
        }

        var body = request.ContentLength > limit ? Problems.TooLarge(limit) : await ReadAtMost(request, limit);
        if (encoding != ContentEncoding.Identity && body.Problem is null)
        {
            // The decompressed body may be much larger, so this is never done on the thread pool.
            var decoded = await work.Run(request.HttpContext, () => ContentEncodings.Decode(encoding, body.Bytes, limit));
            body = (decoded.Problem ?? Reserve(request, decoded.Bytes.Length)) is { } refused ? refused : decoded;
        }

        body = WithoutMark(body);
        request.HttpContext.Features.Set(body);
        return body;
    }

    /// <summary>
    /// Sets the memory that the body takes. A small body of a read is not counted, as a URL is not, so that reads go on while waiting
    /// writes take all memory.
    /// </summary>
    public Problem? Reserve(HttpRequest request, int bytes)
    {
        if (request.IsRead())
        {
            return bytes <= FirstBytes ? null : admission.Hold(request.HttpContext, Resource.BodyBytes, bytes);
        }

        return admission.Hold(request.HttpContext, Resource.BodyBytes, bytes) is { } full ? repeated.Judge(request, full) : null;
    }

    /// <summary>Removes the byte order mark with which some editors begin UTF-8. It is not part of the JSON text (RFC 8259 §8.1).</summary>
    private static RequestBody WithoutMark(RequestBody body) =>
        body.Bytes.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? new(body.Bytes[Encoding.UTF8.Preamble.Length..]) : body;

    /// <summary>Refuses partial bodies: storing a part as the whole document would destroy the rest (RFC 9110 §14.5).</summary>
    private static Problem? CheckRange(HttpRequest request) =>
        request.Headers.ContentRange.Count > 0
            ? Problems.InvalidRequest(
                HeaderNames.ContentRange, "A part of a document cannot be stored (Content-Range). Send all of it, or PATCH the document.")
            : null;

    public static Problem? CheckType(HttpRequest request, string[] mediaTypes)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            || !mediaTypes.Contains(type.MediaType.Value, StringComparer.OrdinalIgnoreCase))
        {
            return Problems.UnsupportedMediaType($"Send it with Content-Type: {string.Join(" or ", mediaTypes)}.");
        }

        if (type.Charset.HasValue && !type.Charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase)
            && !type.Charset.Equals("\"utf-8\"", StringComparison.OrdinalIgnoreCase))
        {
            return Problems.UnsupportedMediaType("JSON is UTF-8 (RFC 8259 §8.1); send it without another charset.");
        }

        return null;
    }

    private static Problem? CheckEncoding(HttpRequest request, out ContentEncoding encoding)
    {
        encoding = ContentEncoding.Identity;
        if (request.Headers.ContentEncoding.Count == 0)
        {
            return null;
        }

        foreach (var name in request.Headers.GetCommaSeparatedValues(HeaderNames.ContentEncoding))
        {
            if (ContentEncodings.Named(name) is not { } named
                || (named != ContentEncoding.Identity && encoding != ContentEncoding.Identity))
            {
                return Problems.UnsupportedCoding(ContentEncodings.Taken); // also if it was compressed twice
            }

            encoding = named == ContentEncoding.Identity ? encoding : named;
        }

        return null;
    }

    /// <summary>
    /// Reads the body. Reserves at most four times as much memory as has arrived, so that slow bodies block no other requests.
    /// </summary>
    private async ValueTask<RequestBody> ReadAtMost(HttpRequest request, int limit)
    {
        using var timer = BodyTimer.Start(request, server.Value.Limits.MinRequestBodyDataRate);
        var announced = (int?)request.ContentLength;
        var bytes = Array.Empty<byte>();
        var total = 0;
        try
        {
            while (total != announced)
            {
                if (total == bytes.Length)
                {
                    var size = Math.Min(announced ?? limit + 1, Math.Max(FirstBytes, total * 4));
                    if (Reserve(request, size) is { } full)
                    {
                        return full;
                    }

                    Array.Resize(ref bytes, size);
                }

                // RequestAborted is not used here: a broken connection ends the read anyway, with an exception that tells the cause.
                var read = timer is null
                    ? await request.Body.ReadAsync(bytes.AsMemory(total), CancellationToken.None)
                    : await timer.Read(request.Body, bytes.AsMemory(total));
                if (read == 0)
                {
                    break;
                }

                total += read;
                if (total > limit)
                {
                    return Problems.TooLarge(limit);
                }
            }
        }
        catch (IOException e) when (e.InnerException is OverflowException)
        {
            // Kestrel does this itself for other errors in chunks.
            throw new BadHttpRequestException("The length of a chunk is larger than any body.", e);
        }
        catch (IOException e) when (e is not BadHttpRequestException)
        {
            // TCP, TLS and HTTP/2 each have their own exception for that.
            throw new ConnectionAbortedException("The client broke off the request.", e);
        }

        Array.Resize(ref bytes, total);
        Reserve(request, total);
        return new(bytes);
    }
}
