using RestReplicas.Api.Errors;
using RestReplicas.Api.History;
using RestReplicas.Api.Http;

namespace RestReplicas.CommandLine.Restore;

/// <summary>
/// Refuses every request that could change the replica of <c>open</c>, because the change would be lost when the command ends.
/// </summary>
internal static class ReadOnlyMiddleware
{
    public static Task Serve(HttpContext context, RequestDelegate next)
    {
        // Only the handler knows whether a restore is a preview, because the body may say so.
        if (context.GetEndpoint()?.Metadata.Contains(HistoryDocs.Restore) == true)
        {
            context.Features.Set(new OnlyPreview());
            return next(context);
        }

        var isSafe = context.Request.IsRead() || HttpMethods.IsOptions(context.Request.Method);
        return isSafe ? next(context) : Problems.ReadOnly().ExecuteAsync(context);
    }
}
