using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Queries;

/// <summary>Logs the hints of the cluster, which say why a result may not be the intended one.</summary>
internal static partial class HintLog
{
    [LoggerMessage(100, LogLevel.Warning, "{Method} {Path} was answered with a hint: {Hint}")]
    public static partial void Hint(this ILogger log, HttpMethod method, string path, string hint);
}
