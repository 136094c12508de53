using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace RestReplicas.Warmup;

/// <summary>Formats log lines and discards them: the warmup cluster logs, too, to compile the code of each message.</summary>
internal sealed class NullConsoleFormatter(IServiceProvider services) : ConsoleFormatter(InConfiguration)
{
    public const string InConfiguration = "unheard";

    private readonly Lazy<ConsoleFormatter> _real = new(
        () => services.GetServices<ConsoleFormatter>().First(f => f.Name == ConsoleFormatterNames.Simple));

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter) =>
        _real.Value.Write(logEntry, scopeProvider, TextWriter.Null);
}
