using RestReplicas.Api.Cluster;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The files of a cluster's folder, and of its nodes' folders.</summary>
internal static class FileNames
{
    public const string Description = "cluster.json";
    public const string Authority = "authority.pem";
    public const string AuthorityKey = "authority.key";
    public const string AdminKey = "admin.key";
    public const string BackupKey = "backup.key";
    public const string S3Secret = "s3.secret";
    public const string Secret = "secret";
    public const string PreviousSecret = "previous.secret";
    public const string Keys = "keys.json";
    public const string RevokedKeys = Keys + ".revoked";
    public const string Revision = FolderRevision.FileName;
    public const string History = Revision + ".history";
    public const string Settings = "appsettings.json";
    public const string Data = "data";
    public const string Lock = ".lock";
    public const string Balancer = "balancer";
    public const string Monitoring = "monitoring";

    /// <summary>In an installed folder, the record of the last deployment.</summary>
    public const string Deployed = ".deployed";

    /// <summary>The authority's file for other programs. Its name must not clash with the files in their directories.</summary>
    public const string AuthorityCopy = "restreplicas-authority.pem";

    /// <summary>The balancer's certificate and its key.</summary>
    public const string BalancerCertificate = "restreplicas-tls.pem";

    /// <summary>The API key with which <c>service install</c> reads the cluster's status.</summary>
    public const string MonitorKey = FolderContent.MonitorKey;

    /// <summary>A node's certificate and its key, in one file so that both are replaced atomically.</summary>
    public const string Certificate = "tls.pem";

    /// <summary>The files of the cluster's folder of which each node gets a copy.</summary>
    public static readonly IReadOnlyList<string> Shared =
        [Authority, BackupKey, S3Secret, PreviousSecret, Secret, RevokedKeys, Keys, MonitorKey];

    public static readonly IReadOnlyList<string> InClusterFolder = [Description, AuthorityKey, AdminKey, Revision, History, .. Shared];
}
