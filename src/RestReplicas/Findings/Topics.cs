namespace RestReplicas.Findings;

/// <summary>The subject of a finding. A node has at most one finding for each topic.</summary>
public sealed record Topic(string Name, Check Check);

/// <summary>A topic that exists once for each peer or certificate.</summary>
public sealed record TopicOfEach(string Prefix, Check Check)
{
    public Topic For(string name) => new($"{Prefix}-{name}", Check);
}

/// <summary>All topics. Their names are labels of a metric, so rename none.</summary>
public static class Topics
{
    /// <summary>The topic of any check's result that is unknown only because a node is silent. Texts for people leave these out.</summary>
    public const string NoStatus = "no-status";

    public static readonly Topic Leader = new("leader", Check.Leader);
    public static readonly Topic Majority = new("majority", Check.Leader);
    public static readonly Topic Related = new("related", Check.Leader);
    public static readonly Topic Bootstrap = new("bootstrap", Check.Leader);

    public static readonly Topic Node = new("node", Check.Nodes);
    public static readonly Topic Snapshot = new("snapshot", Check.Nodes);
    public static readonly Topic Digest = new("digest", Check.Nodes);
    public static readonly Topic Name = new("name", Check.Nodes);
    public static readonly Topic ReadSetting = new("reads-setting", Check.Nodes);
    public static readonly Topic IgnoredSettings = new("ignored-settings", Check.Nodes);
    public static readonly TopicOfEach Learner = new("learner", Check.Nodes);
    public static readonly TopicOfEach OtherCluster = new("other-cluster", Check.Nodes);

    public static readonly Topic Voters = new("voters", Check.Voters);
    public static readonly Topic VotersSetting = new("voters-setting", Check.Voters);

    public static readonly TopicOfEach PeerPort = new("peer-port", Check.PeerPorts);
    public static readonly TopicOfEach Batches = new("batches", Check.PeerPorts);

    public static readonly Topic PublicUrl = new("public-url", Check.PublicPorts);
    public static readonly TopicOfEach PublicPort = new("public-port", Check.PublicPorts);
    public static readonly Topic LeaderPort = new("leader-port", Check.PublicPorts);

    public static readonly Topic Lease = new("lease", Check.Redis);
    public static readonly Topic LeaseConnection = new("lease-connection", Check.Redis);
    public static readonly Topic LeaseCertificate = new("lease-certificate", Check.Redis);
    public static readonly Topic LeaseName = new("lease-name", Check.Redis);
    public static readonly Topic Failsafe = new("failsafe", Check.Redis);
    public static readonly Topic LeaseSetting = new("lease-setting", Check.Redis);

    public static readonly Topic Storage = new("storage", Check.Storage);
    public static readonly Topic StorageFull = new("storage-full", Check.Storage);
    public static readonly Topic StorageInMemory = new("storage-memory", Check.Storage);
    public static readonly Topic Space = new("space", Check.Storage);
    public static readonly Topic Files = new("files", Check.Storage);
    public static readonly Topic Addresses = new("addresses", Check.Storage);
    public static readonly Topic Lineage = new("lineage", Check.Storage);

    public static readonly Topic Backup = new("backup", Check.Backups);
    public static readonly Topic FirstBackup = new("backup-first", Check.Backups);
    public static readonly Topic BackupKey = new("backup key", Check.Backups);
    public static readonly Topic BackupRecords = new("backup records", Check.Backups);
    public static readonly Topic BackupDirectory = new("backup-directory", Check.Backups);
    public static readonly Topic BackupSetting = new("backup-setting", Check.Backups);
    public static readonly Topic Log = new("log", Check.Backups);
    public static readonly Topic LogGap = new("log gap", Check.Backups);
    public static readonly Topic Fork = new("fork", Check.Backups);
    public static readonly Topic Restore = new("restore", Check.Backups);
    public static readonly Topic OldBackups = new("old backups", Check.Backups);
    public static readonly Topic UnknownBackups = new("unknown backups", Check.Backups);
    public static readonly Topic OtherClusters = new("other clusters", Check.Backups);
    public static readonly Topic RevokedKeysBackup = new("revoked-keys-backup", Check.Backups);

    public static readonly Topic Keys = new("keys", Check.Credentials);
    public static readonly Topic KeysDiffer = new("keys-differ", Check.Credentials);
    public static readonly Topic RevocationList = new("revocation-list", Check.Credentials);
    public static readonly Topic RevokedKeys = new("revoked-keys", Check.Credentials);
    public static readonly Topic CredentialFiles = new("credential-files", Check.Credentials);
    public static readonly Topic Credentials = new("credentials", Check.Credentials);
    public static readonly TopicOfEach Certificate = new("certificate", Check.Credentials);
    public static readonly TopicOfEach Tls = new("tls", Check.Credentials);
    public static readonly Topic Forwarding = new("forwarding", Check.Credentials);

    public static readonly Topic Machine = new("machine", Check.Speed);
    public static readonly Topic Disk = new("disk", Check.Speed);
    public static readonly Topic Network = new("network", Check.Speed);

    public static readonly Topic Clocks = new("clocks", Check.Clocks);

    public static readonly Topic Level = new("level", Check.Releases);
    public static readonly TopicOfEach Release = new("release", Check.Releases);
}
