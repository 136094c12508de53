using Microsoft.AspNetCore.Connections;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Hosting;

/// <summary>Returns a problem for errors outside routes: unknown routes and methods, unreadable requests, unhandled exceptions.</summary>
public static partial class ProblemMiddleware
{
    public static IApplicationBuilder UseProblems(this IApplicationBuilder app)
    {
        BadRequestResponder.Subscribe(app.ApplicationServices);
        var logs = app.ApplicationServices.GetRequiredService<ILoggerFactory>();
        var log = logs.CreateLogger(typeof(ProblemMiddleware));
        return app.Use((context, next) => Guard(context, next, log));
    }

    private static async Task Guard(HttpContext context, RequestDelegate next, ILogger log)
    {
        try
        {
            await next(context);
            var response = context.Response;
            if (response is { HasStarted: false, StatusCode: >= StatusCodes.Status400BadRequest, ContentLength: null, ContentType: null })
            {
                await Answer(context);
            }
        }
        catch (BadHttpRequestException e) when (!context.Response.HasStarted)
        {
            // Close the connection instead of reading the rest of the body.
            context.Response.Headers.Connection = "close";
            await Problems.Of(e).ExecuteAsync(context);
        }
        catch (NoTurnException) when (!context.Response.HasStarted)
        {
            var repeated = context.RequestServices.GetRequiredService<RepeatedWrites>();
            await (context.Request.IsRead() ? Problems.NoTurn() : repeated.Judge(context.Request, Problems.NoTurn())).ExecuteAsync(context);
        }
        catch (OperationCanceledException) when (!context.Response.HasStarted && IsKeyRevoked(context))
        {
            var problem = context.Features.Get<Attempts>() is { MayHaveWritten: true }
                ? Problems.OutcomeUnknown(null, "The key was revoked or changed while the leader had the write.")
                : Problems.KeyEnded();
            await problem.ExecuteAsync(context);
        }
        catch (Exception e) when (HasClientLeft(context, e))
        {
            context.Abort();
        }
        catch (Exception e) when (!context.Response.HasStarted)
        {
            LogUnhandledException(log, e, context.Request.Method, context.Request.Path);
            context.Response.Clear();
            await Problems.InternalError(mayHaveWritten: !context.Request.IsRead()).ExecuteAsync(context);
        }
    }

    /// <summary>A read of the body fails before Kestrel cancels the request, which <see cref="HalfClosedConnections"/> delays.</summary>
    private static bool HasClientLeft(HttpContext context, Exception e) =>
        e is ConnectionResetException or ConnectionAbortedException
        || (context.RequestAborted.IsCancellationRequested && e is OperationCanceledException or IOException);

    private static bool IsKeyRevoked(HttpContext context) => ApiKey.Of(context) is { Revoked.IsCancellationRequested: true };

    /// <summary>Completes an error response that has no body yet.</summary>
    private static Task Answer(HttpContext context)
    {
        var request = context.Request;
        var response = context.Response;
        if (HttpMethods.IsOptions(request.Method) && response.StatusCode == StatusCodes.Status405MethodNotAllowed)
        {
            // OPTIONS returns the methods of the route (RFC 9110 §9.3.7).
            response.StatusCode = StatusCodes.Status204NoContent;
            response.Headers.Allow = $"{response.Headers.Allow}, {HttpMethods.Options}";
            return Task.CompletedTask;
        }

        return Of(request, response).ExecuteAsync(context);
    }

    private static Problem Of(HttpRequest request, HttpResponse response) => response.StatusCode switch
    {
        StatusCodes.Status404NotFound => NoSuchRoute(),
        StatusCodes.Status405MethodNotAllowed => MethodNotAllowed(request, response),
        var status => Problems.InvalidRequest(status, "The request cannot be served as it is."),
    };

    /// <summary>The first sentence must stay, because the JavaScript client looks for it.</summary>
    private static Problem NoSuchRoute() => Problems.NotFound(
        "There is no such route. Documents are under /v1, as /v1/{collection}/{id}. The status is at /cluster, and the health check at "
        + "/health/ready. /swagger lists all routes, and /swagger/v1/swagger.json is their OpenAPI document.");

    private static Problem MethodNotAllowed(HttpRequest request, HttpResponse response)
    {
        var onlyAllowed = response.Headers.Allow is [{ } allowed] ? $", only {allowed}" : "";
        var hint = RouteHints.OfMethod(request.Method, request.Path);
        return Problems.MethodNotAllowed($"{request.Method} is not allowed here{onlyAllowed}. /swagger lists all routes.{hint}");
    }

    [LoggerMessage(LogLevel.Error, "{Method} {Path} failed with an unhandled exception")]
    private static partial void LogUnhandledException(ILogger log, Exception e, string method, string path);
}
