using Microsoft.Extensions.Logging;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>Logs the hints of the cluster, which say why a result may not be the intended one.</summary>
internal static partial class HintLog
{
    [LoggerMessage(100, LogLevel.Warning, "{Method} {Path} was answered with a hint: {Hint}")]
    public static partial void Hint(this ILogger log, HttpMethod method, string path, string hint);

    [LoggerMessage(
        111,
        LogLevel.Warning,
        "Totals with '{Path}' download all matches in '{Collection}', because that property is computed. To let the cluster add them "
        + "up, keep the value in a property with a setter.")]
    public static partial void Download(this ILogger log, string path, string collection);

    /// <param name="hint">Null if the response has none.</param>
    public static void HintOf(this ILogger log, Request request, string? hint)
    {
        if (hint is not null && !IsAboutOwnTest(hint, request.Query))
        {
            log.Hint(request.Method, request.Path, hint);
        }
    }

    /// <summary>
    /// Whether the hint misses a field that the client has asked for on its own: a spelling, or <c>$type</c>. A hint names it first.
    /// </summary>
    private static bool IsAboutOwnTest(string hint, RequestQuery query) =>
        hint.Split('\'') is [_, var path, _, ..]
        && (path.EndsWith("$type", StringComparison.Ordinal)
            || query.WriteWhere().Contains(path.Split('.')[^1] + "\":{\"$exists\":true", StringComparison.Ordinal));
}
