using RestReplicas.Api.Access;

namespace RestReplicas.Api.Http.Headers;

/// <summary>Tells HTTP caches how they may use the response to a read.</summary>
internal static class CacheHeaders
{
    /// <param name="staleness">The staleness bound, which is sent as the response's age; null if unknown.</param>
    public static void SetForRead(HttpContext context, TimeSpan? staleness, bool setsCookie)
    {
        var headers = context.Response.Headers;
        if (headers.CacheControl.Count == 0)
        {
            headers.CacheControl = CacheControlOf(isPrivate: setsCookie || ApiKey.Of(context) is not null, headers.Expires.Count > 0);
        }

        if (staleness is { } age)
        {
            headers.Age = Math.Ceiling(age.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>
    /// A cache must revalidate a read, because it does not know of writes. Some ignore <c>no-cache</c>, but for all of them
    /// <c>max-age</c> overrides <c>Expires</c> (RFC 9111 §5.3).
    /// </summary>
    private static string CacheControlOf(bool isPrivate, bool hasExpires)
    {
        var directives = hasExpires ? "no-cache, max-age=0" : "no-cache";
        return isPrivate ? $"{directives}, private" : directives;
    }
}
