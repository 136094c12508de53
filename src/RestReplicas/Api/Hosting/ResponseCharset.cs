using Microsoft.Net.Http.Headers;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Names UTF-8 in the type of a JSON response if the request's <c>Accept</c> names it. JSON has no other charset, but Windows PowerShell
/// reads a response without one as Latin-1.
/// </summary>
internal static class ResponseCharset
{
    private const string Utf8 = "utf-8";

    public static IApplicationBuilder UseAcceptedCharset(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        if (IsAsked(context.Request))
        {
            context.Response.OnStarting(Add, context.Response);
        }

        return next(context);
    });

    /// <summary>The search comes first, so that other requests parse nothing.</summary>
    private static bool IsAsked(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains(Utf8, StringComparison.OrdinalIgnoreCase)
        && MediaTypeHeaderValue.TryParseList(request.Headers.Accept, out var types)
        && types.Any(type => HeaderUtilities.RemoveQuotes(type.Charset).Equals(Utf8, StringComparison.OrdinalIgnoreCase));

    private static Task Add(object state)
    {
        if (state is HttpResponse { ContentType: "application/json" or "application/problem+json" } response)
        {
            response.ContentType += $"; charset={Utf8}";
        }

        return Task.CompletedTask;
    }
}
