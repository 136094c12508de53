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

    private static readonly string[] Read = [HttpMethods.Get, HttpMethods.Head];

    public static void MapDashboard(this IEndpointRouteBuilder routes)
    {
        var types = new FileExtensionContentTypeProvider();
        var resources = typeof(DashboardEndpoints).Assembly.GetManifestResourceNames();
        foreach (var name in resources.Where(name => name.StartsWith(Folder, StringComparison.Ordinal)))
        {
            var type = $"{types.Mappings[Path.GetExtension(name)]}; charset=utf-8";
            var tag = new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(SHA256.HashData(Open(name)).AsSpan(0, 8))}\"");

            // Builds on Windows have backslashes.
            var path = name == Folder + "index.html" ? "/" : name[(Folder.Length - 1)..].Replace('\\', '/');
            routes.MapMethods(path, Read, (HttpContext context) => Answer(context, Open(name), type, tag))
                .ExcludeFromDescription()
                .AllowAnonymous();
        }
    }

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
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        headers.XContentTypeOptions = "nosniff";
    }

    private static Stream Open(string name) => typeof(DashboardEndpoints).Assembly.GetManifestResourceStream(name)!;
}
