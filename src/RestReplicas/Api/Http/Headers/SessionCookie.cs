using RestReplicas.Replication;

namespace RestReplicas.Api.Http.Headers;

/// <summary>
/// A cookie with the newest position that a browser has seen (<c>Sessions:Cookie</c>). It consists of the position and the
/// cluster's id (<c>7.48213.</c>…), because the same host may have served another cluster, or this one before it was
/// restored. A cookie of another cluster is replaced and never an error, because the user did not write it.
/// </summary>
/// <remarks>
/// A lost <c>minPosition</c> returns 409. A browser would send a cookie with that position forever, so a cookie requires
/// less: a state in which the position is <em>decided</em>, even if another entry replaced it. Such a state misses nothing
/// that the user saw. The user saw that position and earlier ones (by term, then index), and all of these that were
/// committed precede the position in every later log. A node that has applied another term at that index, or any later term,
/// has applied them all. Only the lost write itself is missing, which one node alone had acknowledged (<c>acks=leader</c>).
/// <c>/v1/_positions</c> reports it as lost.
/// </remarks>
public sealed class SessionCookie(INodeView node, SessionCookieOptions options)
{
    public const string Name = "replica-position";

    public bool IsOn { get; } = options.Cookie;

    /// <summary>Returns the newest position that the client has seen, or null if unknown.</summary>
    public Position? Read(HttpRequest request)
    {
        if (!IsOn || request.Cookies[Name] is not { } text || text.LastIndexOf('.') is not (>= 0 and var dot))
        {
            return null;
        }

        // A node that does not know its cluster yet has no documents. It accepts the cookie of any cluster, so that it must reach
        // the cookie's position before it answers, and does not serve its empty state.
        return Position.TryParse(text.AsSpan(0, dot), out var position)
            && Guid.TryParseExact(text.AsSpan(dot + 1), "N", out var cluster)
            && (Cluster is not { } ours || ours.Value == cluster)
                ? position
                : null;
    }

    /// <summary>Updates the cookie after a read. The state that was read is never older than the cookie.</summary>
    /// <returns>Whether the cookie has changed.</returns>
    public bool Read(HttpContext context, Position applied) => Set(context, Read(context.Request), applied);

    /// <summary>Updates the cookie after a write. Keeps a newer position in it: the write may be from a leader that was replaced.</summary>
    public void Wrote(HttpContext context, Position position)
    {
        var seen = Read(context.Request);
        Set(context, seen, seen > position ? seen.Value : position);
    }

    private ClusterId? Cluster => node.Status.View.Configuration?.Cluster;

    private bool Set(HttpContext context, Position? seen, Position now)
    {
        if (seen == now || Cluster is not { } cluster)
        {
            return false;
        }

        context.Response.Cookies.Append(Name, $"{now}.{cluster}", new()
        {
            Path = "/v1",
            HttpOnly = true,
            SameSite = SameSiteMode.Lax,
            Secure = IsEncrypted(context.Request),
        });
        return true;
    }

    /// <summary>
    /// Whether the client's connection uses TLS, which may end at a proxy. The first value of
    /// <c>X-Forwarded-Proto</c> is about that connection.
    /// </summary>
    private static bool IsEncrypted(HttpRequest request) =>
        request.IsHttps
            || request.Headers["X-Forwarded-Proto"].ToString().Split(',')[0].Trim().Equals("https", StringComparison.OrdinalIgnoreCase);
}
