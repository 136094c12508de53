using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>Section <c>Backups</c>: backups on a schedule. The same on every node.</summary>
public sealed record BackupOptions
{
    /// <summary>The prefix of <see cref="To"/> for storage with S3's protocol.</summary>
    public const string S3Scheme = "s3://";

    /// <summary>With this value of <see cref="Keep"/>, the storage itself is expected to remove old files.</summary>
    public const int MaxKeep = 10_000;

    public string? To { get; init; }

    [Range(typeof(TimeSpan), "00:00:01", "366.00:00:00")]
    public TimeSpan Every { get; init; } = TimeSpan.FromDays(1);

    [Range(1, MaxKeep)]
    public int Keep { get; init; } = 14;

    [Range(typeof(TimeSpan), "00:00:00", "366.00:00:00")]
    public TimeSpan CheckEvery { get; init; } = TimeSpan.FromDays(7);

    [Range(typeof(TimeSpan), "00:00:00", "01:00:00")]
    public TimeSpan LogEvery { get; init; } = TimeSpan.FromSeconds(10);

    public string? KeyFile { get; init; }

    [EnumDataType(typeof(BootstrapGuardMode))]
    public BootstrapGuardMode GuardBootstrap { get; init; } = BootstrapGuardMode.UnlessEmpty;

    public string? S3Endpoint { get; init; }

    [Required]
    public string S3Region { get; init; } = "us-east-1";

    public bool S3PathStyle { get; init; } = true;

    public string? S3AccessKey { get; init; }

    public string? S3SecretFile { get; init; }

    internal bool IsGuarded => To is not null && GuardBootstrap != BootstrapGuardMode.False;

    /// <summary>
    /// The delay between the attempts of two nodes to make a due backup, and before a node's next attempt after a failure.
    /// </summary>
    internal TimeSpan Turn => Every / 8 < TimeSpan.FromMinutes(30) ? Every / 8 : TimeSpan.FromMinutes(30);
}

/// <summary>When nodes without data wait, instead of bootstrapping an empty cluster. The first two names are those of a Boolean.</summary>
public enum BootstrapGuardMode
{
    /// <summary>Never.</summary>
    False,

    /// <summary>If the backup location has data or cannot be read, or if it is empty although the nodes are not new.</summary>
    True,

    /// <summary>If the backup location has data or cannot be read.</summary>
    UnlessEmpty,
}
