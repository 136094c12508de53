using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Json;

/// <summary>Logs the warnings about a program's types, each once for a store.</summary>
internal sealed partial class TypeLog(ILogger log)
{
    private readonly ConcurrentDictionary<object, bool> _logged = [];

    public void WarnOfDropped(string collection, string id, DroppedValue dropped)
    {
        if (_logged.TryAdd(dropped.Property, true))
        {
            LogDropped(log, dropped.Path, id, collection, dropped.Advice);
        }
    }

    public void WarnOfDownload(string collection, string path)
    {
        if (_logged.TryAdd((collection, path), true))
        {
            LogDownload(log, path, collection);
        }
    }

    [LoggerMessage(110, LogLevel.Warning, "Reading has dropped '{Path}' of '{Id}' in '{Collection}', and a put would erase it. {Advice}")]
    private static partial void LogDropped(ILogger log, string path, string id, string collection, string advice);

    [LoggerMessage(
        111,
        LogLevel.Warning,
        "Totals with '{Path}' download all matches in '{Collection}', because that property is computed. To let the cluster add them "
        + "up, keep the value in a property with a setter.")]
    private static partial void LogDownload(ILogger log, string path, string collection);
}
