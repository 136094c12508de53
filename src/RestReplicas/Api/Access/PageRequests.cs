namespace RestReplicas.Api.Access;

/// <summary>Reads the headers in which only browsers describe the page that sends a request (Fetch, Fetch Metadata).</summary>
public static class PageRequests
{
    /// <summary>Browsers send this header only over https or to localhost. Pages cannot set it.</summary>
    public const string Site = "Sec-Fetch-Site";

    /// <summary>Even if all pages may use documents, requests that change or copy the cluster need the check.</summary>
    public static bool NeedsOriginCheck(HttpRequest request, AccessOptions access) => access.LimitsPages || IsAdministrative(request);

    /// <summary>
    /// Whether the request changes the cluster or copies all its data. Ignores case and a trailing slash, as routing does.
    /// </summary>
    public static bool IsAdministrative(HttpRequest request)
    {
        var method = IsPreflight(request) ? request.Headers.AccessControlRequestMethod.ToString() : request.Method;
        var isRead = HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method);
        return request.Path.StartsWithSegments("/cluster", out var rest) && (!isRead || rest.StartsWithSegments("/backup"));
    }

    /// <summary>Whether this is a CORS preflight request.</summary>
    public static bool IsPreflight(HttpRequest request) =>
        HttpMethods.IsOptions(request.Method) && request.Headers.Origin.Count > 0 && request.Headers.AccessControlRequestMethod.Count > 0;

    /// <summary>
    /// Whether the page has the same origin as the request. Without Sec-Fetch-Site this compares hosts and ports only, because a proxy may
    /// terminate TLS. That comparison fails if a proxy changes <c>Host</c>.
    /// </summary>
    public static bool IsOwn(HttpRequest request) =>
        request.Headers[Site] == "same-origin"
        || (WebOrigin.Parse(request.Headers.Origin) is { } page
            && WebOrigin.Parse($"{page.Scheme}://{request.Headers.Host}") == page);

    /// <summary>
    /// Whether the user only follows a link. Most such requests are harmless: the page with the link cannot read the response.
    /// </summary>
    public static bool IsFollowedLink(HttpRequest request) =>
        HttpMethods.IsGet(request.Method)
            && request.Headers["Sec-Fetch-Mode"] == "navigate"
            && request.Headers["Sec-Fetch-Dest"] == "document";
}
