using Microsoft.AspNetCore.Connections;

namespace RestReplicas.Configuration.Loading;

/// <summary>Explains to operators why a node did not start.</summary>
public static class StartupErrors
{
    /// <summary>Returns null for a bug, because its stack trace is needed.</summary>
    public static string? Explain(Exception error) => error switch
    {
        StartupException => error.Message,
        IOException { InnerException: AddressInUseException } =>
            $"{Sentence(error.Message)} Stop the process that listens there, or set Node:PublicListen or Node:PeerListen.",
        SocketException =>
            $"A listener could not be bound: {Sentence(error.Message)} "
            + "The addresses come from Node:PublicUrl, Node:PeerUrl or their Listen settings.",
        InvalidDataException or FormatException when error.Message.Contains("configuration", StringComparison.OrdinalIgnoreCase) =>
            Sentence($"{error.Message} {error.InnerException?.Message}"),
        DllNotFoundException when error.Message.Contains("e_sqlite3", StringComparison.Ordinal) =>
            "The SQLite library of RestReplicas cannot be loaded here, and nothing was opened. "
            + "On Linux it needs glibc 2.34 or newer, as in RHEL 9, Debian 12 and Ubuntu 22.04 (check with 'ldd --version'), or musl.",
        TypeInitializationException { InnerException: { } cause } => Explain(cause),
        AggregateException { InnerExceptions: [var only] } => Explain(only),
        _ => null,
    };

    private static string Sentence(string text) => text.TrimEnd('.', ' ') + ".";
}
