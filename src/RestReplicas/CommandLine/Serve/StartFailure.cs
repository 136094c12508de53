using Microsoft.Extensions.Logging.Console;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Serve;

/// <summary>Prints why a node did not start, in the format of its log. The node's own logger may not exist yet.</summary>
internal static class StartFailure
{
    /// <param name="arguments">The settings on the command line.</param>
    /// <returns>The exit code.</returns>
    public static int Report(string reason, Invocation invocation, string[] arguments)
    {
        if (!LogsJson(invocation, arguments))
        {
            return CommandErrors.Fail(reason);
        }

        var line = new JsonObject
        {
            ["Timestamp"] = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
            ["EventId"] = 0,
            ["LogLevel"] = nameof(LogLevel.Critical),
            ["Category"] = "RestReplicas.Start",
            ["Message"] = reason,
        };
        return CommandErrors.Fail(line.ToJsonString());
    }

    private static bool LogsJson(Invocation invocation, string[] arguments)
    {
        try
        {
            var defaults = Path.Combine(AppContext.BaseDirectory, "appsettings.json");
            var settings = new ConfigurationBuilder().AddJsonFile(defaults, optional: true);
            invocation.AddSettings(settings);
            var formatter = settings.AddEnvironmentVariables().AddCommandLine(arguments).Build()["Logging:Console:FormatterName"];
            return string.Equals(formatter?.Trim(), ConsoleFormatterNames.Json, StringComparison.OrdinalIgnoreCase);
        }
        catch (Exception e) when (e is InvalidDataException or FormatException or IOException or UnauthorizedAccessException)
        {
            return false; // the settings themselves are the reason
        }
    }
}
