using System.Reflection;

namespace RestReplicas.Configuration;

/// <summary>
/// The category of a type's log messages. Operators set log levels and search their logs by this name, so it stays the same when the type
/// is moved or renamed.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class LogCategoryAttribute(string name) : Attribute
{
    public string Name => name;

    /// <summary>Returns null if the type has no such attribute.</summary>
    public static string? Of(Type type) => type.GetCustomAttribute<LogCategoryAttribute>()?.Name;
}

/// <summary>Logs in the category that <see cref="LogCategoryAttribute"/> names. The framework's types keep their usual ones.</summary>
internal sealed class CategoryLogger<T>(ILoggerFactory logs) : ILogger<T>
{
    private readonly ILogger _log = LogCategoryAttribute.Of(typeof(T)) is { } name ? logs.CreateLogger(name) : new Logger<T>(logs);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => _log.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => _log.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Log(logLevel, eventId, state, exception, formatter);
}
