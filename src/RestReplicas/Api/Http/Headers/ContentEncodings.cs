using System.IO.Compression;
using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Headers;

/// <summary>The content encoding of a body (RFC 9110 §8.4.1). Documents are always stored uncompressed.</summary>
public enum ContentEncoding
{
    Identity,
    Gzip,
    Brotli,
}

/// <summary>The supported content encodings, and the choice of one for a response.</summary>
/// <remarks>
/// Compression can leak a secret even under encryption: the length of a response shows whether text of an attacker also
/// occurs elsewhere in it (BREACH). This needs a response that contains both a secret and text from the request, which the
/// attacker makes a browser send with its credentials. Here, a response contains nothing from the request, the only cookie
/// is a position, and requests of other sites carry neither cookies nor credentials (CORS).
/// </remarks>
public static class ContentEncodings
{
    /// <summary>The encodings that requests may use, as the value of Accept-Encoding in a response.</summary>
    public const string Taken = "br, gzip";

    /// <summary>The order for clients without a preference: at these levels, Brotli is as fast as gzip, and smaller.</summary>
    private static readonly ContentEncoding[] Preferred = [ContentEncoding.Brotli, ContentEncoding.Gzip, ContentEncoding.Identity];

    /// <summary>Chooses the client's preferred encoding, and sets Vary. Returns null if the client accepts no supported one.</summary>
    /// <param name="large">
    /// Whether the body is large enough to compress. Smaller bodies are only compressed if the client refuses uncompressed
    /// ones.
    /// </param>
    public static ContentEncoding? Choose(HttpContext context, bool large)
    {
        // Always set, because the choice depends on this header even if it is missing.
        context.Response.Headers.Vary = HeaderNames.AcceptEncoding;
        return context.Request.Headers.AcceptEncoding.Count == 0
            ? ContentEncoding.Identity
            : Choose(ReadPreferences(context.Request), large);
    }

    private static ContentEncoding? Choose(IList<StringWithQualityHeaderValue> preferences, bool large)
    {
        if (!large && Quality(preferences, ContentEncoding.Identity) != 0)
        {
            return ContentEncoding.Identity;
        }

        var accepted = Preferred.Cast<ContentEncoding?>().Where(encoding => Quality(preferences, encoding!.Value) > 0);
        return accepted.MaxBy(encoding => Quality(preferences, encoding!.Value));
    }

    /// <summary>Without Accept-Encoding, only uncompressed bodies are accepted.</summary>
    public static bool IsAccepted(HttpRequest request, ContentEncoding encoding) =>
        encoding == ContentEncoding.Identity
            || (request.Headers.AcceptEncoding.Count > 0 && Quality(ReadPreferences(request), encoding) > 0);

    public static string NameOf(ContentEncoding encoding) => encoding switch
    {
        ContentEncoding.Gzip => "gzip",
        ContentEncoding.Brotli => "br",
        _ => "identity",
    };

    /// <summary>Returns null if the encoding is not supported.</summary>
    public static ContentEncoding? Named(ReadOnlySpan<char> name) => name switch
    {
        _ when name.Equals("gzip", StringComparison.OrdinalIgnoreCase) => ContentEncoding.Gzip,
        _ when name.Equals("x-gzip", StringComparison.OrdinalIgnoreCase) => ContentEncoding.Gzip,
        _ when name.Equals("br", StringComparison.OrdinalIgnoreCase) => ContentEncoding.Brotli,
        _ when name.Equals("identity", StringComparison.OrdinalIgnoreCase) => ContentEncoding.Identity,
        _ => null,
    };

    /// <summary>Returns a stream that compresses into <paramref name="output"/> and leaves it open.</summary>
    public static Stream Encode(ContentEncoding encoding, Stream output) => encoding switch
    {
        ContentEncoding.Gzip => new GZipStream(output, CompressionLevel.Fastest, leaveOpen: true),
        ContentEncoding.Brotli => new BrotliStream(output, CompressionLevel.Fastest, leaveOpen: true),
        _ => output,
    };

    public static ReadOnlyMemory<byte> Encode(ContentEncoding encoding, ReadOnlyMemory<byte> body)
    {
        if (encoding == ContentEncoding.Identity)
        {
            return body;
        }

        var compressed = new MemoryStream();
        using (var encoder = Encode(encoding, compressed))
        {
            encoder.Write(body.Span);
        }

        return compressed.GetBuffer().AsMemory(0, (int)compressed.Length);
    }

    /// <summary>
    /// Decompresses a request body. Decompression stops at the size limit, so a small body that expands to a huge one costs no more than
    /// the largest document. A truncated body is not detected here, but later, because its JSON is incomplete.
    /// </summary>
    public static RequestBody Decode(ContentEncoding encoding, byte[] compressed, int limit)
    {
        using var input = new MemoryStream(compressed);
        using Stream decoder = encoding == ContentEncoding.Gzip
            ? new GZipStream(input, CompressionMode.Decompress)
            : new BrotliStream(input, CompressionMode.Decompress);
        using var body = new MemoryStream();
        var piece = new byte[16 * 1024];
        try
        {
            for (int read; (read = decoder.Read(piece)) > 0;)
            {
                body.Write(piece, 0, read);
                if (body.Length > limit)
                {
                    return Problems.TooLarge(limit);
                }
            }

            return new(body.ToArray());
        }
        catch (Exception e) when (e is InvalidDataException or InvalidOperationException)
        {
            return Problems.InvalidRequest(
                HeaderNames.ContentEncoding, $"The body is not valid {NameOf(encoding)}. Nothing was changed; compress it again.");
        }
    }

    /// <summary>Parses Accept-Encoding and ignores invalid entries.</summary>
    private static IList<StringWithQualityHeaderValue> ReadPreferences(HttpRequest request) =>
        StringWithQualityHeaderValue.TryParseList([.. request.Headers.AcceptEncoding.OfType<string>()], out var preferences)
            ? preferences
            : [];

    /// <summary>
    /// The preference from 0 to 1, by name or <c>*</c> (RFC 9110 §12.5.3). If not mentioned, <c>identity</c> is the last choice.
    /// </summary>
    private static double Quality(IList<StringWithQualityHeaderValue> preferences, ContentEncoding encoding)
    {
        var found = preferences.FirstOrDefault(preference => Named(preference.Value) == encoding)
            ?? preferences.FirstOrDefault(preference => preference.Value == "*");
        if (found is not null)
        {
            return found.Quality ?? 1;
        }

        return encoding == ContentEncoding.Identity ? double.Epsilon : 0;
    }
}
