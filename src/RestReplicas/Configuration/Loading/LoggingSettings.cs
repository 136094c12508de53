using Microsoft.Extensions.Logging.Console;

namespace RestReplicas.Configuration.Loading;

/// <summary>Checks the section <c>Logging</c>. .NET reads it, and would end the start with a stack trace.</summary>
public static class LoggingSettings
{
    /// <exception cref="StartupException">A setting is invalid.</exception>
    public static void Check(IConfiguration configuration)
    {
        var logging = configuration.GetSection("Logging");
        var levels = logging.GetChildren().Append(logging).SelectMany(provider => provider.GetSection("LogLevel").AsEnumerable().Skip(1));
        foreach (var (key, value) in levels)
        {
            if (!string.IsNullOrEmpty(value) && !Enum.TryParse<LogLevel>(value, ignoreCase: true, out _))
            {
                throw new StartupException($"{key} is not one of {string.Join(", ", Enum.GetNames<LogLevel>())}.");
            }
        }

        try
        {
            _ = logging.GetValue<bool>("CaptureScopes");
            _ = logging.GetSection("Console").Get<ConsoleLoggerOptions>();
            var format = logging.GetSection("Console:FormatterOptions").Get<SimpleConsoleFormatterOptions>()?.TimestampFormat;
            _ = DateTimeOffset.UnixEpoch.ToString(format, CultureInfo.InvariantCulture);
        }
        catch (FormatException)
        {
            throw new StartupException("Logging:Console:FormatterOptions:TimestampFormat is not a format of .NET, such as HH:mm:ss.");
        }
        catch (Exception e) when (e is InvalidOperationException or System.Reflection.TargetInvocationException or ArgumentException)
        {
            throw new StartupException($"Logging cannot be used: {(e is InvalidOperationException ? e : e.GetBaseException()).Message}");
        }
    }
}
