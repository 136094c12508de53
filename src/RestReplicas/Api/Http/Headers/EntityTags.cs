using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Headers;

/// <summary>Preconditions of RFC 9110 §13.1. A document's entity tag is its version in quotes; any other tag matches nothing.</summary>
/// <remarks>
/// A compressed document has different bytes, and therefore another tag (§8.8.3.3): <c>"7.48213-gzip"</c>. Conditions of writes are about
/// the document, so for them all its tags mean the same version, also with an encoding that a proxy has added: <c>-zstd</c>.
/// Weak tags match too, although If-Match requires a strong comparison
/// (§13.1.1), because proxies that compress make our tags weak. That is safe, because a cluster never uses a version twice. A new cluster
/// at the same address does, so an If-Modified-Since from before the document prevents a 304. It never causes one, because it cannot
/// distinguish two versions within a second.
/// </remarks>
public static class EntityTags
{
    /// <summary>Returns the name of the header that makes the request conditional, or null.</summary>
    public static string? HeaderOfCondition(HttpRequest request) => request.Headers switch
    {
        { IfMatch.Count: > 0 } => HeaderNames.IfMatch,
        { IfNoneMatch.Count: > 0 } => HeaderNames.IfNoneMatch,
        _ => null,
    };

    /// <summary>Reads the condition of a write. Returns a problem if it is not supported.</summary>
    public static Problem? ReadCondition(HttpRequest request, out Condition? condition)
    {
        condition = null;
        var headers = request.Headers;

        // With If-Match, it is only for old caches (RFC 9110 §13.1.4).
        if (headers.IfUnmodifiedSince.Count > 0 && headers.IfMatch.Count == 0)
        {
            return Problems.InvalidRequest(
                HeaderNames.IfUnmodifiedSince,
                "Times in whole seconds cannot distinguish versions. Send the ETag of the version in If-Match.");
        }

        if (headers.IfMatch.Count > 0 && headers.IfNoneMatch.Count > 0)
        {
            return Problems.InvalidRequest(HeaderNames.IfNoneMatch, "Send If-Match or If-None-Match, not both.");
        }

        if (headers.IfNoneMatch.Count > 0)
        {
            condition = new Condition.Absent();
            return TryRead(headers.IfNoneMatch, out var none) && none is null
                ? null
                : Problems.InvalidRequest(
                    HeaderNames.IfNoneMatch, "On a write, If-None-Match must be *, which requires that the document does not exist.");
        }

        condition = headers.IfMatch.Count > 0 ? ReadMatch(headers.IfMatch) : null;
        return headers.IfMatch.Count > 0 && condition is null ? NotTags(HeaderNames.IfMatch) : null;
    }

    /// <summary>
    /// Reads the If-Match of a write, or of an operation of a batch. Returns null if it is neither * nor a list of entity tags.
    /// </summary>
    public static Condition? ReadMatch(IList<string?> values)
    {
        if (!TryRead(values, out var tags))
        {
            return null;
        }

        return tags is null ? new Condition.Present() : new Condition.AtVersion([.. Named(tags).Select(tag => tag.Version)]);
    }

    /// <summary>Evaluates the preconditions of a read against the document that was found. Returns the problem if they fail.</summary>
    /// <param name="updatedAt">When the document was written, in Unix milliseconds.</param>
    /// <param name="encoding">
    /// The encoding of the response. If the client already has the document, it is set to the encoding of that copy.
    /// </param>
    /// <param name="isKnown">Whether the client has the document already.</param>
    public static Problem? Judge(HttpRequest request, Position version, long updatedAt, ref ContentEncoding encoding, out bool isKnown)
    {
        isKnown = false;
        var headers = request.Headers;
        if (headers.IfMatch.Count > 0)
        {
            if (!TryRead(headers.IfMatch, out var tags))
            {
                return NotTags(HeaderNames.IfMatch);
            }

            if (tags is not null && !Named(tags).Select(tag => tag.Version).Contains(version))
            {
                return Problems.PreconditionFailed(version);
            }
        }
        else if (IsBefore(headers.IfUnmodifiedSince, updatedAt))
        {
            return Problems.PreconditionFailed(version);
        }

        if (headers.IfNoneMatch.Count > 0)
        {
            if (!TryRead(headers.IfNoneMatch, out var tags))
            {
                return NotTags(HeaderNames.IfNoneMatch);
            }

            if (IsBefore(headers.IfModifiedSince, updatedAt))
            {
                return null;
            }

            isKnown = tags is null;
            foreach (var (known, coding) in Named(tags ?? []))
            {
                // A cache may also send the tags of encodings that other clients requested. This client must not get an encoding that it
                // does not accept (RFC 9111 §4.3.3).
                if (known == version && coding is { } own && ContentEncodings.IsAccepted(request, own))
                {
                    encoding = own;
                    isKnown = true;
                    break;
                }
            }
        }

        return null;
    }

    public static string Of(Position version, ContentEncoding encoding = ContentEncoding.Identity) =>
        encoding == ContentEncoding.Identity ? $"\"{version}\"" : $"\"{version}-{ContentEncodings.NameOf(encoding)}\"";

    /// <summary>Whether a header has a valid date, which is in an earlier second than a time in Unix milliseconds.</summary>
    private static bool IsBefore(string? header, long time) =>
        HeaderUtilities.TryParseDate(header, out var date) && date.ToUnixTimeSeconds() < time / 1000;

    /// <param name="tags">The tags; null for <c>*</c>.</param>
    private static bool TryRead(IList<string?> values, out IList<EntityTagHeaderValue>? tags)
    {
        if (values is ["*"])
        {
            tags = null;
            return true;
        }

        return EntityTagHeaderValue.TryParseStrictList([.. values.OfType<string>()], out tags)
            && !tags.Contains(EntityTagHeaderValue.Any);
    }

    /// <summary>Returns the versions in the tags. The coding is null if this node does not write it.</summary>
    private static IEnumerable<(Position Version, ContentEncoding? Coding)> Named(IEnumerable<EntityTagHeaderValue> tags)
    {
        foreach (var tag in tags)
        {
            var text = tag.Tag.AsSpan()[1..^1];
            var dash = text.IndexOf('-');
            if (Position.TryParse(dash < 0 ? text : text[..dash], out var version) && dash < text.Length - 1)
            {
                yield return (version, dash < 0 ? ContentEncoding.Identity : ContentEncodings.Named(text[(dash + 1)..]));
            }
        }
    }

    private static Problem NotTags(string header) =>
        Problems.InvalidRequest(header, "The value must be * or a list of entity tags in double quotes: \"7.48213\".");
}
