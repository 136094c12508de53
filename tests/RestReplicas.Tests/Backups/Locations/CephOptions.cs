using Microsoft.Extensions.Configuration;

namespace RestReplicas.Tests.Backups.Locations;

internal static class CephOptions
{
    public static BackupOptions Options(this CephServer ceph, string prefix, string bucket = "backups") =>
        new ConfigurationBuilder().AddInMemoryCollection(ceph.Settings(prefix, bucket).Select(setting => KeyValuePair.Create(setting.Key, (string?)setting.Value)))
            .Build().GetSection("Backups").Get<BackupOptions>()!;
}
