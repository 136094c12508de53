namespace RestReplicas.Api.Http.Headers;

/// <summary>Prefixes the paths in a response, even a forwarded one, with the path under which a proxy publishes this node.</summary>
internal static class PathPrefix
{
    /// <summary>Must be called before other headers are registered, because ASP.NET Core runs the callbacks in reverse order.</summary>
    public static void Attach(HttpContext context)
    {
        if (context.Request.PathBase.HasValue)
        {
            context.Response.OnStarting(Set, context);
        }
    }

    private static Task Set(object state)
    {
        var context = (HttpContext)state;
        AddPrefix(context.Response.Headers, context.Request.PathBase.ToUriComponent());
        return Task.CompletedTask;
    }

    private static void AddPrefix(IHeaderDictionary headers, string prefix)
    {
        if (headers.Location is [['/', ..] location])
        {
            headers.Location = prefix + location;
        }

        if (headers.Link is [{ } link])
        {
            headers.Link = link.Replace("</", $"<{prefix}/", StringComparison.Ordinal);
        }

        headers.SetCookie = headers.SetCookie.Select(cookie => cookie!.Replace("path=/", $"path={prefix}/", StringComparison.Ordinal))
            .ToArray();
    }
}
