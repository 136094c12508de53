using Microsoft.AspNetCore.Authorization;
using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Access;

/// <summary>
/// Answers requests without a valid key with 401, and those that their key does not allow with 403. Records administrative requests. A key
/// is sent as <c>X-Api-Key: rr_…</c> or <c>Authorization: Bearer rr_…</c>. Other credentials belong to a proxy in front, and are ignored.
/// </summary>
public sealed class KeyMiddleware(KeyRing keys, AccessLog log)
{
    private const string Bearer = "Bearer ";

    public async Task Serve(HttpContext context, RequestDelegate next)
    {
        var text = KeyOf(context.Request);
        var key = text is null ? null : keys.Find(text);
        if (key is not null)
        {
            context.Features.Set(key);
            KeyLifetime.Begin(context, key);
        }

        var metadata = context.GetEndpoint()?.Metadata;
        var requirement = metadata?.GetMetadata<KeyRequirement>();
        var refusal = key switch
        {
            _ when IsOpen(context.Request, metadata) => null,
            null => Problems.KeyRequired(wasSent: text is not null),
            _ when requirement is null => null, // any key will do, also for paths without a route
            _ => key.Check(requirement.Scopes, context.GetRouteValue("collection") as string),
        };
        if (refusal is not null)
        {
            log.Refused(key?.Name ?? (text is null ? AccessLog.NoKey : AccessLog.WrongKey));
            await refusal.ExecuteAsync(context);
        }
        else if (requirement == KeyRequirement.Admin)
        {
            await Record(context, next, key!);
        }
        else
        {
            await next(context);
        }
    }

    /// <summary>
    /// Logs an administrative request, unless this node only redirected or forwarded it. A request that the client did not wait for is
    /// logged too, because it may have been executed. The path is encoded, so it cannot forge log lines.
    /// </summary>
    internal async Task Record(HttpContext context, RequestDelegate next, ApiKey key)
    {
        var status = StatusCodes.Status500InternalServerError;
        try
        {
            await next(context);
            status = context.Response.StatusCode;
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            status = StatusCodes.Status499ClientClosedRequest;
            throw;
        }
        finally
        {
            if (status != StatusCodes.Status307TemporaryRedirect && !context.Response.Headers.ContainsKey(HeaderNames.Via))
            {
                log.Did(key.Name, $"{context.Request.Method} {context.Request.Path.ToUriComponent()}", status);
            }
        }
    }

    /// <summary>Whether the request needs no key. For example, browsers send preflight requests and load Swagger UI without one.</summary>
    private static bool IsOpen(HttpRequest request, EndpointMetadataCollection? metadata) =>
        metadata?.GetMetadata<IAllowAnonymous>() is not null
            || HttpMethods.IsOptions(request.Method)
            || request.Path.StartsWithSegments("/swagger");

    private static string? KeyOf(HttpRequest request)
    {
        string? bearer = request.Headers.Authorization;
        if (bearer?.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) == true && IsKey(bearer.AsSpan(Bearer.Length)))
        {
            return bearer[Bearer.Length..];
        }

        return request.Headers["X-Api-Key"] is [{ } text] && IsKey(text) ? text : null;
    }

    private static bool IsKey(ReadOnlySpan<char> text) => text.StartsWith(KeyRing.Prefix, StringComparison.Ordinal);
}
