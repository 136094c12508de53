using RestReplicas.Configuration.Loading;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Reads a node's folder, and makes its fingerprints: on the node, and in <c>cluster status</c>. Different releases compare them, so the
/// calculation must not change. A file with an absolute path is not a part of the folder, and counts only with that path.
/// </summary>
internal sealed class FolderContent
{
    /// <summary>The file that only the folders from <c>cluster init</c> have.</summary>
    public const string MonitorKey = "monitor.key";

    /// <summary>A shorter secret may be a password, which could be guessed from a fingerprint.</summary>
    public const int MinSecretLength = 32;

    private const int FingerprintBytes = 8;

    private readonly Func<string, string> _pathOf;
    private readonly string _settings;
    private readonly string? _secret;
    private readonly string? _monitorKey;
    private readonly string? _backupKey;
    private readonly string?[] _backupLocation;
    private readonly string?[] _certificates;
    private readonly bool _hasKeysFile;

    /// <param name="settingsText">The content of the settings file.</param>
    /// <param name="pathOf">Returns the full path of a file in the folder.</param>
    public FolderContent(string settingsText, Settings settings, Func<string, string> pathOf)
    {
        var backups = settings.Backups;
        _pathOf = pathOf;
        _settings = Normalize(settingsText);
        _secret = IsInFolder(settings.Cluster.SecretFile) ? Read(settings.Cluster.SecretFile) : null;
        _monitorKey = Read(MonitorKey);
        _backupKey = Read(backups.KeyFile);
        _backupLocation = [backups.To, backups.S3Endpoint, backups.S3AccessKey, Read(backups.S3SecretFile)];
        _certificates = [Read(settings.Tls.Certificate), Read(settings.Tls.PeerCertificate), Read(settings.Tls.Authority)];
        _hasKeysFile = IsInFolder(settings.Access.KeysFile);
    }

    public long? Revision { get; init; }

    public static bool IsInFolder(string? file) => file is not null && !Path.IsPathRooted(file);

    /// <summary>Returns the text without differences in line ends, which git may cause; null if the file cannot be read.</summary>
    public static string? ReadText(string path)
    {
        try
        {
            return Normalize(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Reads no file. Returns null if the folder has no secret that is long enough.</summary>
    /// <param name="keys">The entries of the keys file.</param>
    public FolderStatus? ToStatus(IReadOnlyDictionary<string, KeyOptions> keys, IReadOnlySet<string> revoked)
    {
        if (_secret is not { Length: >= MinSecretLength })
        {
            return null;
        }

        var valid = from key in keys
                    from hash in key.Value.Hashes()
                    where _hasKeysFile && !revoked.Contains(hash)
                    select $"{key.Key} {hash} {key.Value.Scopes} {key.Value.Collections}";
        return new FolderStatus(
            Revision,
            Fingerprint("secret"),
            Fingerprint("keys", [_monitorKey, .. valid.Order(StringComparer.Ordinal)]),
            Fingerprint("settings", _settings),
            Fingerprint("backup-location", _backupLocation),
            Fingerprint("backup-key", _backupKey),
            Fingerprint("certificates", _certificates));
    }

    private static string Normalize(string text) => text.ReplaceLineEndings("\n").TrimEnd('\n');

    private string? Read(string? file) => IsInFolder(file) ? ReadText(_pathOf(file!)) : file;

    private string Fingerprint(string subject, params string?[] parts)
    {
        var content = Encoding.UTF8.GetBytes($"folder {subject}\0{string.Join('\0', parts)}");
        return Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(_secret!), content), 0, FingerprintBytes);
    }
}
