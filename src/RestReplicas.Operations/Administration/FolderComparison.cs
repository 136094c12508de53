using RestReplicas.Api.Access;
using RestReplicas.Api.Cluster;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Operations.Administration;

/// <summary>Compares the cluster's folder with what one of its nodes uses.</summary>
/// <param name="revocations">The keys that the node refuses; null if it does not tell.</param>
internal sealed class FolderComparison(ClusterFolder folder, ClusterNode node, NodeRevocations? revocations)
{
    private const string Undelivered = "The node's folder here has changes that the node lacks";
    private const string Deliver = "Run 'cluster deploy', or install it by hand.";

    private readonly NodeFolder _own = folder.Node(node.Name);
    private readonly HashSet<string> _revoked = revocations is null ? [] : [.. revocations.Stored, .. revocations.Local];
    private bool _lacksRevocation;

    public string Name => node.Name;

    public List<string> Warnings { get; } = [];

    /// <summary>Says what was not compared.</summary>
    public List<string> Notes { get; } = [];

    /// <param name="certificateEnd">The end of the certificate that the node presents.</param>
    public void Run(DateTime? certificateEnd)
    {
        try
        {
            if (node.Reachable)
            {
                CompareRevocations();
            }

            if (node.Folder is { } reported)
            {
                CompareFingerprints(reported);
            }
            else
            {
                CompareWithoutFingerprints(certificateEnd);
            }
        }
        catch (Exception e) when (e is UserErrorException or StartupException or IOException or UnauthorizedAccessException)
        {
            Warnings.Add($"This folder cannot be compared with the node: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    private static IReadOnlyDictionary<string, KeyOptions> ReadKeys(string file) =>
        KeysFile.Parse(file, File.ReadAllBytes(file), new Dictionary<string, KeyOptions>());

    private static string Quote(IEnumerable<string> names) => string.Join(", ", names.Distinct().Select(name => $"'{name}'"));

    /// <summary>Returns the names of the parts that differ; null if none does.</summary>
    private static string? Differences(FolderStatus? here, FolderStatus there)
    {
        if (here?.Secret != there.Secret)
        {
            return "the cluster's secret, without which nothing else can be compared";
        }

        (bool Differs, string Name)[] parts =
        [
            (here.Keys != there.Keys, "API keys"),
            (here.Settings != there.Settings, "settings"),
            (here.BackupLocation != there.BackupLocation, "backup location"),
            (here.BackupKey != there.BackupKey, "backup key"),
            (here.Certificates != there.Certificates, "certificates"),
        ];
        var names = parts.Where(part => part.Differs).Select(part => part.Name).ToList();
        return names is [] ? null : string.Join(", ", names);
    }

    private void CompareRevocations()
    {
        var keysFile = folder.PathOf(FileNames.Keys);
        var record = new KeyRevocationRecord(keysFile);
        var keys = ReadKeys(keysFile);
        foreach (var name in record.Keys.Where(key => !_revoked.Contains(key.Hash)).Select(key => key.Name).Distinct())
        {
            var alternative = RepeatCommand(name) is { } command ? $", or run '{command}'" : "";
            Warnings.Add(revocations is null
                ? $"The node does not confirm the revocation of '{name}'. Deploy the folder."
                : $"The revocation of '{name}' is not in force. Deploy the folder{alternative}.");
        }

        var unrecorded = _revoked.Except(record.Hashes()).ToHashSet();
        foreach (var name in keys.Keys.Where(name => unrecorded.Overlaps(keys[name].Hashes())))
        {
            _lacksRevocation = true;
            Warnings.Add(
                $"The node is newer than this folder, which still lists a revoked key of '{name}'. Get the newest copy of the folder. "
                + $"If there is no newer one, run '{RepeatCommand(name)}' here.");
        }

        // Suggest only a command that leaves the name's newer keys valid.
        string? RepeatCommand(string name) => keys.GetValueOrDefault(name)?.Hashes().Except(_revoked).Except(record.Hashes()).Count() switch
        {
            null or 0 => $"key revoke {name}",
            1 => $"key revoke {name} --previous",
            _ => null,
        };
    }

    private void CompareFingerprints(FolderStatus reported)
    {
        var json = folder.Description.SettingsOf(Name);
        var afterRenewal = Describe(NodeFolder.WithHeader(json), SourceOf);
        var deliverable = _own.Exists ? Describe(File.ReadAllText(_own.SettingsFile), _own.PathOf) : null;
        if (!_own.Exists && afterRenewal is not null)
        {
            Notes.Add("The certificates were not compared, because the node's folder is not here.");
            afterRenewal = afterRenewal with { Certificates = reported.Certificates };
            deliverable = afterRenewal;
        }

        if (Differences(deliverable, reported) is { } parts)
        {
            Warnings.Add(DescribeNewerSide(parts, _own.Revision ?? folder.Revision ?? 0, reported.Revision ?? 0));
        }
        else if (Differences(afterRenewal, reported) is { } edited)
        {
            Warnings.Add($"The node's folder here differs from the cluster's files: {edited}. Run 'cluster deploy'.");
        }

        if (deliverable?.Secret == reported.Secret
            && (deliverable.BackupLocation != reported.BackupLocation || deliverable.BackupKey != reported.BackupKey))
        {
            Warnings.Add("This folder may not restore the backups that the node makes now.");
        }

        NoteOutsideFiles(NodeFolder.ParseSettings(json, FileNames.Description));

        string SourceOf(string file) => FileNames.Shared.Contains(file) ? folder.PathOf(file) : _own.PathOf(file);
    }

    private string DescribeNewerSide(string parts, long here, long there) => here.CompareTo(there) switch
    {
        > 0 when _lacksRevocation => $"This folder has been changed too, and differs in: {parts}. Do not deploy it: repeat its "
            + "changes in the newest copy.",
        > 0 => $"{Undelivered}: {parts}. The folder is newer (revision {here}; the node has {there}). {Deliver}",
        < 0 => $"The node is newer (revision {there}) than this folder (revision {here}), and differs in: {parts}. "
            + "Get the newest copy of the folder, and do not deploy this one.",
        _ => $"The node and this folder both have revision {here}, but differ in: {parts}. Two copies were changed, a file was edited, "
            + "or the node's environment overrides it. Bring all changes into one copy, run 'cluster renew' there, and deploy it.",
    };

    /// <summary>Leaves out the keys that the node has revoked, because <see cref="CompareRevocations"/> reports those.</summary>
    private FolderStatus? Describe(string settingsText, Func<string, string> pathOf)
    {
        var settings = NodeFolder.ParseSettings(settingsText, $"The settings of {Name}");
        var keysFile = settings.Access.KeysFile;
        var keys = FolderContent.IsInFolder(keysFile) ? ReadKeys(pathOf(keysFile!)) : new Dictionary<string, KeyOptions>();
        return new FolderContent(settingsText, settings, pathOf).ToStatus(keys, _revoked);
    }

    private void NoteOutsideFiles(Settings settings)
    {
        string?[] files =
        [
            settings.Access.KeysFile, settings.Backups.KeyFile, settings.Backups.S3SecretFile,
            settings.Tls.Certificate, settings.Tls.PeerCertificate, settings.Tls.Authority,
        ];
        if (Quote(files.OfType<string>().Where(Path.IsPathRooted)) is { Length: > 0 } outside)
        {
            Notes.Add($"Files outside the folder were not compared: {outside}.");
        }
    }

    private void CompareWithoutFingerprints(DateTime? certificateEnd)
    {
        if (node.Reachable)
        {
            Notes.Add(
                "The API keys, settings, backup location and backup key were not compared. For that, a node needs "
                + $"a file '{FileNames.Secret}' of at least {FolderContent.MinSecretLength} characters in its folder.");
        }

        if (!_own.Exists)
        {
            return;
        }

        using var certificate = _own.Settings.Tls.Certificate == _own.PathOf(FileNames.Certificate) ? _own.ReadCertificate() : null;
        var hasOlderCertificate = certificateEnd < certificate?.NotAfter.ToUniversalTime();
        var hasOtherVoters = node.ConfiguredVoters?.ToHashSet().SetEquals(folder.Description.Voters) == false;
        if (hasOlderCertificate || hasOtherVoters)
        {
            Warnings.Add($"{Undelivered}. {Deliver}");
        }
    }
}
