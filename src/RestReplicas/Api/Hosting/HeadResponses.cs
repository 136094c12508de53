namespace RestReplicas.Api.Hosting;

/// <summary>Over HTTP/2, Kestrel sends JSON even in response to HEAD, which curl takes for a protocol error.</summary>
internal static class HeadResponses
{
    public static IApplicationBuilder UseEmptyHeadResponses(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        if (HttpMethods.IsHead(context.Request.Method) && HttpProtocol.IsHttp2(context.Request.Protocol))
        {
            context.Response.Body = Stream.Null;
        }

        return next(context);
    });
}
