using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Hosting;

/// <summary>Logs what is doubtful in the settings of a store.</summary>
internal static partial class SettingsLog
{
    [LoggerMessage(40, LogLevel.Warning, "The setting {Setting} is ignored. {Reason}")]
    public static partial void SettingIgnored(this ILogger log, string setting, string reason);
}
