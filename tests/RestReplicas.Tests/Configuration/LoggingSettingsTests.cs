using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration;

public sealed class LoggingSettingsTests
{
    [Theory]
    [InlineData("Logging:LogLevel:Default", "Warn", "warning")]
    [InlineData("Logging:Console:LogLevel:Microsoft", "Info", "2")]
    [InlineData("Logging:Console:FormatterOptions:SingleLine", "yes", "true")]
    [InlineData("Logging:Console:FormatterOptions:TimestampFormat", "%", "HH:mm ")]
    public void A_logging_setting_that_would_fail_the_start_is_named(string key, string wrong, string right)
    {
        var configuration = new ConfigurationManager { [key] = right };
        LoggingSettings.Check(configuration);

        configuration[key] = wrong;

        Assert.Contains(key, Assert.Throws<StartupException>(() => LoggingSettings.Check(configuration)).Message);
    }
}
