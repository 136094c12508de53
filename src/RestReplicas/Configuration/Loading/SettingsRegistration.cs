using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging.Console;

namespace RestReplicas.Configuration.Loading;

public static class SettingsRegistration
{
    /// <summary>
    /// A host argument that turns off the reloading of settings, which are read once. Watching their files needs an inotify instance, and
    /// if other processes of the user have taken all (fs.inotify.max_user_instances), no node would start.
    /// </summary>
    public const string ReadOnce = "--hostBuilder:reloadConfigOnChange=false";

    /// <summary>Registers the options of each section, unless they already are. Throws <see cref="StartupException"/>.</summary>
    public static WebApplicationBuilder AddSettings(this WebApplicationBuilder builder, params string[] arguments)
    {
        builder.Services.AddSingleton(DerivedSettings.AddTo(builder.Configuration));
        var settings = Settings.Read(builder.Configuration, arguments);
        LoggingSettings.Check(builder.Configuration);
        foreach (var section in typeof(Settings).GetProperties())
        {
            builder.Services.TryAdd(ServiceDescriptor.Singleton(section.PropertyType, section.GetValue(settings)!));
        }

        builder.Services.PostConfigure<JsonConsoleFormatterOptions>(json => json.TimestampFormat = json.TimestampFormat?.TrimEnd());
        PrintableConsoleFormatter.Add(builder.Services);
        return builder;
    }
}
