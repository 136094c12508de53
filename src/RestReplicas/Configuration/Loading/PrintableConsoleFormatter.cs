using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace RestReplicas.Configuration.Loading;

/// <summary>
/// Wraps a plain-text formatter of .NET, and escapes control characters and those that change the direction of text. Log entries contain
/// untrusted text: paths, names in certificates, messages of servers.
/// </summary>
internal sealed class PrintableConsoleFormatter(string name, IServiceProvider services) : ConsoleFormatter(name)
{
    private static readonly SearchValues<char> Escaped = SearchValues.Create(
    [
        .. Enumerable.Range(0, 0xA0)
            .Select(c => (char)c)
            .Where(c => char.IsControl(c) && c != '\t' && !Environment.NewLine.Contains(c, StringComparison.Ordinal)),
        '\u061C', '\u200E', '\u200F', '\u202A', '\u202B', '\u202C', '\u202D', '\u202E', '\u2066', '\u2067', '\u2068', '\u2069',
    ]);

    private readonly Lazy<ConsoleFormatter> _real = new(
        () => services.GetServices<ConsoleFormatter>().First(f => f.Name == name && f is not PrintableConsoleFormatter));

    /// <summary>Registers this formatter before those of .NET, because the console uses the first one with a given name.</summary>
    public static void Add(IServiceCollection services)
    {
        foreach (var name in (string[])[ConsoleFormatterNames.Simple, ConsoleFormatterNames.Systemd])
        {
            services.Insert(0, ServiceDescriptor.Singleton<ConsoleFormatter>(provider => new PrintableConsoleFormatter(name, provider)));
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
        _real.Value.Write(entry, scopeProvider, textWriter);
    }

    private static string Escape(string text) => text.AsSpan().ContainsAny(Escaped) ? string.Concat(text.Select(EscapeOne)) : text;

    private static string EscapeOne(char c) => Escaped.Contains(c) ? $"\\u{(int)c:x4}" : c.ToString();
}
