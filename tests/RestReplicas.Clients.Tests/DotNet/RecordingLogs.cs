using Microsoft.Extensions.Logging;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Keeps each message of each level, with the values that a structured logger would write.</summary>
internal sealed class RecordingLogs : ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<string> _lines = [];

    public string Text => string.Join('\n', _lines);

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var values = (state as IEnumerable<KeyValuePair<string, object?>> ?? []).Select(pair => Format(pair.Value));
        _lines.Enqueue($"{formatter(state, exception)} {string.Join(' ', values)} {exception}");
    }

    public void Dispose()
    {
    }

    private static string Format(object? value) => value is IEnumerable<string> texts ? string.Join(',', texts) : $"{value}";
}
