using Microsoft.Extensions.Logging;
using RestReplicas.Client.Reading;

namespace RestReplicas.Client.Json;

/// <summary>Logs the warnings about a program's types, each once for a store.</summary>
internal sealed partial class TypeLog(ILogger log)
{
    private const string Option = "The option PreserveStoredValues reads automatic properties, and throws if a value still differs.";

    private readonly ConcurrentDictionary<object, bool> _logged = [];

    /// <summary>The log for warnings that data may be lost. It is standard error if the program has no logger.</summary>
    private ILogger OfDataLoss => log.IsEnabled(LogLevel.Warning) || log.IsEnabled(LogLevel.Critical) ? log : new StandardErrorLog();

    public void WarnOfChanged(string collection, string id, ChangedValue change)
    {
        if (!_logged.TryAdd((object?)change.Property.Declaration ?? change.Property, true))
        {
            return;
        }

        var advice = $"{change.Advise(preserves: false)} {Option}";
        if (change.IsDropped)
        {
            LogDropped(OfDataLoss, change.Path, id, collection, advice);
        }
        else
        {
            LogChanged(OfDataLoss, change.Path, id, collection, advice);
        }
    }

    public bool HasWarnedOfWrite(Type type) => _logged.ContainsKey(type);

    public void WarnOfWrite(Type type, string collection, string id, Exception failure)
    {
        if (_logged.TryAdd(type, true))
        {
            LogUnreadableWrite(OfDataLoss, id, collection, type.Name, failure.Message);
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

    [LoggerMessage(112, LogLevel.Warning, "Reading has changed '{Path}' of '{Id}' in '{Collection}', and a put would store that. {Advice}")]
    private static partial void LogChanged(ILogger log, string path, string id, string collection, string advice);

    [LoggerMessage(
        113,
        LogLevel.Warning,
        "The document '{Id}' in '{Collection}' is written, but cannot be read as {Type}, so lists with it would throw. {Reason}")]
    private static partial void LogUnreadableWrite(ILogger log, string id, string collection, string type, string reason);

    private sealed class StandardErrorLog : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        /// <summary>A path may have the key of a dictionary, which must not control the terminal.</summary>
        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var printable = formatter(state, exception).Select(letter => char.IsControl(letter) ? ' ' : letter);
            Console.Error.WriteLine($"RestReplicas warning: {string.Concat(printable)}");
        }
    }
}
