using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace RestReplicas.Configuration.Loading;

/// <summary>
/// Wraps a plain-text formatter of .NET, and escapes control characters and those that change the direction of text. Log entries contain
/// untrusted text: paths, names in certificates, messages of servers.
/// </summary>
internal sealed partial class PrintableConsoleFormatter(ConsoleFormatter real) : ConsoleFormatter(real.Name)
{
    /// <summary>
    /// Wraps the formatters that are registered, and puts them first, because the console uses the first one with a given name. They are
    /// created with the console, since a node may log its first line while its services are being disposed.
    /// </summary>
    public static void Add(IServiceCollection services)
    {
        var registered = services.Where(service => service.ServiceType == typeof(ConsoleFormatter));
        foreach (var type in registered.Select(service => service.ImplementationType).OfType<Type>().ToList())
        {
            services.Insert(0, ServiceDescriptor.Singleton(provider => Create(provider, type)));
        }
    }

    /// <summary>
    /// Appends the exception to the text, on a new line, so that it is escaped, too. Both formatters of .NET would write it there.
    /// </summary>
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var text = logEntry.Formatter(logEntry.State, logEntry.Exception);
        if (logEntry.Exception is { } exception)
        {
            string[] parts = [text, exception.ToString()];
            text = string.Join(Environment.NewLine, parts.Where(part => part.Length > 0));
        }

        var entry = new LogEntry<string>(
            logEntry.LogLevel, logEntry.Category, logEntry.EventId, Escape(text), exception: null, (state, _) => state);
        real.Write(entry, scopeProvider, textWriter);
    }

    private static ConsoleFormatter Create(IServiceProvider provider, Type type)
    {
        var formatter = (ConsoleFormatter)ActivatorUtilities.CreateInstance(provider, type);
        return formatter.Name == ConsoleFormatterNames.Json ? formatter : new PrintableConsoleFormatter(formatter);
    }

    private static string Escape(string text) => AlsoEscaped().Replace(Printable.Lines(text), EscapeUnlessLineEnd);

    private static string EscapeUnlessLineEnd(Match match) =>
        Environment.NewLine.Contains(match.Value, StringComparison.Ordinal) ? match.Value : Printable.Escape(match);

    /// <summary>Marks of direction, which exports keep, and a carriage return, after which a line would overwrite itself.</summary>
    [GeneratedRegex(@"[\r\u061c\u200e\u200f]")]
    private static partial Regex AlsoEscaped();
}
