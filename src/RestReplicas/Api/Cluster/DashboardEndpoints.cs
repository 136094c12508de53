using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Net.Http.Headers;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// The dashboard's files are embedded in the assembly: a node can start in any directory, and other requests look up no files.
/// </summary>
public static class DashboardEndpoints
{
    private const string Folder = "wwwroot/";
    private const string Page = $"{Folder}index.html";

    private static readonly string[] Read = [HttpMethods.Get, HttpMethods.Head];

    public static void MapDashboard(this IEndpointRouteBuilder routes)
    {
        var types = new FileExtensionContentTypeProvider();
        var resources = typeof(DashboardEndpoints).Assembly.GetManifestResourceNames();
        foreach (var name in resources.Where(name => name.StartsWith(Folder, StringComparison.Ordinal)))
        {
            var type = $"{types.Mappings[Path.GetExtension(name)]}; charset=utf-8";
            var tag = TagOf(Open(name));

            // Builds on Windows have backslashes.
            var path = name == Page ? "/" : name[(Folder.Length - 1)..].Replace('\\', '/');
            routes.MapMethods(path, Read, (HttpContext context) => Serve(context, name, type, tag))
                .ExcludeFromDescription()
                .AllowAnonymous();
        }
    }

    /// <summary>
    /// Under a proxy's prefix, the page names its base URL. A proxy passes on both <c>/db</c> and <c>/db/</c> as <c>/</c>, and a browser at
    /// <c>/db</c> would look for the scripts outside the prefix.
    /// </summary>
    private static FileStreamHttpResult Serve(HttpContext context, string name, string type, EntityTagHeaderValue tag)
    {
        if (name != Page || !context.Request.PathBase.HasValue)
        {
            return Answer(context, Open(name), type, tag);
        }

        using var html = new StreamReader(Open(name));
        var prefix = WebUtility.HtmlEncode(context.Request.PathBase.ToUriComponent().TrimEnd('/'));
        var withBase = html.ReadToEnd().Replace("<title>", $"""<base href="{prefix}/"><title>""", StringComparison.Ordinal);
        var page = Encoding.UTF8.GetBytes(withBase);
        return Answer(context, new MemoryStream(page), type, TagOf(new MemoryStream(page)));
    }

    private static EntityTagHeaderValue TagOf(Stream file) => new($"\"{Convert.ToHexStringLower(SHA256.HashData(file).AsSpan(0, 8))}\"");

    private static FileStreamHttpResult Answer(HttpContext context, Stream file, string type, EntityTagHeaderValue tag)
    {
        var headers = context.Response.Headers;
        headers.CacheControl = "no-cache"; // after an upgrade, the page and its scripts must have the same version
        Protect(headers, styles: "'self'");
        return TypedResults.Stream(file, type, entityTag: tag);
    }

    /// <summary>
    /// Sets the content security policy: the page may connect to any node, but loads files only from this one, and cannot be embedded.
    /// </summary>
    internal static void Protect(IHeaderDictionary headers, string styles)
    {
        headers.ContentSecurityPolicy = $"default-src 'none'; script-src 'self'; style-src {styles}; img-src 'self' data:; connect-src *; "
            + "base-uri 'self'; form-action 'none'; frame-ancestors 'none'";
        headers.XContentTypeOptions = "nosniff";
    }

    private static Stream Open(string name) => typeof(DashboardEndpoints).Assembly.GetManifestResourceStream(name)!;
}
