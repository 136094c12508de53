using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Sending;

/// <summary>
/// Creates an activity for each call, as the parent of those that <see cref="HttpClient"/> creates for each attempt, and logs each retry.
/// </summary>
internal static partial class Telemetry
{
    private static readonly ActivitySource Source = new("RestReplicas.Client");

    public static Activity? Start(Request request)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        var activity = Source.StartActivity($"{request.Method} {request.Route}", ActivityKind.Client);
        activity?.SetTag("http.request.method", request.Method.Method);
        activity?.SetTag("url.path", request.Path);
        return activity;
    }

    public static Exception Record(Activity? activity, Exception error)
    {
        activity?.SetTag("error.type", error.GetType().FullName).SetStatus(ActivityStatusCode.Error, error.Message);
        return error;
    }

    [LoggerMessage(1, LogLevel.Information, "{Method} {Path} is sent again: {Reason}")]
    public static partial void Repeats(this ILogger log, HttpMethod method, string path, string reason);
}
