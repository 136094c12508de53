using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Headers;

/// <summary>The IETF draft requires a quoted string, <c>"8e03…"</c>, but most clients send no quotes: both mean the same key.</summary>
public static class IdempotencyKeyHeader
{
    public const string Name = "Idempotency-Key";

    private const int MaxLength = 255;

    /// <param name="path">The decoded path, so that another spelling of the URL is the same request.</param>
    public static Problem? Read(HttpRequest request, string path, ReadOnlyMemory<byte> body, out IdempotencyKey? key)
    {
        key = null;
        if (!request.Headers.TryGetValue(Name, out var values))
        {
            return null;
        }

        if (values is not [{ } text]
            || Unquote(text) is not { Length: >= 1 and <= MaxLength } value
            || value.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return Problems.InvalidRequest(
                Name, $"The key must be one value of 1 to {MaxLength} visible ASCII characters, preferably a new UUID.");
        }

        key = KeyOf(request, value, path, body);
        return null;
    }

    /// <summary>Returns the key of a request without a fingerprint of its body; null if the request has no key.</summary>
    public static IdempotencyKey? Identify(HttpRequest request) =>
        request.Headers[Name] is [{ } text] && Unquote(text) is { } value ? new(Owner(request), value, () => default) : null;

    private static IdempotencyKey KeyOf(HttpRequest request, string value, string path, ReadOnlyMemory<byte> body) =>
        new(Owner(request), value, () => Fingerprint(request, path, body.Span));

    /// <summary>
    /// Identifies the caller, so that keys of different callers never collide. It is a hash, because credentials must not be stored in the
    /// log. An API key is identified by its name, because a retry with the key's successor is the same request.
    /// </summary>
    private static string Owner(HttpRequest request)
    {
        if (ApiKey.Of(request.HttpContext) is { } key)
        {
            return KeyRing.Prefix + key.Name; // differs from every hash, because none contains an underscore
        }

        string? credentials = request.Headers.Authorization;
        credentials ??= request.Headers["X-Api-Key"];
        return credentials is null ? "" : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(credentials)));
    }

    /// <summary>
    /// A hash of method, route, conditions and body. It excludes <c>acks</c> and <c>timeout</c>, which a client may change
    /// when it retries. Parts are separated by line feeds, which only the body can contain, and the body comes last, so
    /// different requests cannot produce the same input.
    /// </summary>
    private static byte[] Fingerprint(HttpRequest request, string path, ReadOnlySpan<byte> body)
    {
        var head = $"{request.Method}\n{path}\n{request.Headers[HeaderNames.IfMatch]}\n{request.Headers[HeaderNames.IfNoneMatch]}\n";
        var length = Encoding.UTF8.GetByteCount(head);
        var bytes = ArrayPool<byte>.Shared.Rent(length + body.Length);
        Encoding.UTF8.GetBytes(head, bytes);
        body.CopyTo(bytes.AsSpan(length));
        var hash = SHA256.HashData(bytes.AsSpan(0, length + body.Length)); // in one piece, because each call costs as much as a small body
        ArrayPool<byte>.Shared.Return(bytes);
        return hash;
    }

    private static string? Unquote(string text) =>
        text.StartsWith('"') ? (text is ['"', .. var inner, '"'] && !inner.Contains('"', StringComparison.Ordinal) ? inner : null) : text;
}
