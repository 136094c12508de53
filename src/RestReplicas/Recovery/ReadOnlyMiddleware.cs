using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Past;

namespace RestReplicas.Recovery;

/// <summary>
/// Refuses every request that could change the replica of <c>open</c>, because the change would be lost when the command ends.
/// </summary>
internal static class ReadOnlyMiddleware
{
    public static Task Serve(HttpContext context, RequestDelegate next) =>
        IsSafe(context.Request.Method) || IsPreview(context) ? next(context) : Problems.ReadOnly().ExecuteAsync(context);

    private static bool IsSafe(string method) => HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method);

    /// <summary>The preview of <c>_restore</c> is the only POST that reads.</summary>
    private static bool IsPreview(HttpContext context) =>
        context.GetEndpoint()?.Metadata.Contains(PastDocs.Restore) == true
        && new QueryStringReader(context.Request).Text("preview") == "true";
}
