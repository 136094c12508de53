using RestReplicas.Backups.Archiving;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Restore;
using RestReplicas.Backups.Schedule;

namespace RestReplicas.Backups;

public static class BackupRegistration
{
    public static WebApplicationBuilder AddBackups(this WebApplicationBuilder builder)
    {
        builder.Services
            .AddSingleton<BackupCreator>()
            .AddSingleton<BackupFacts>()
            .AddSingleton<ScheduledBackups>()
            .AddHostedService<BootstrapGuard>()
            .AddHostedService<RevocationArchiver>()
            .AddHostedService<BackupDirectoryMonitor>()
            .AddHostedService(provider => provider.GetRequiredService<ScheduledBackups>());
        return builder;
    }
}
