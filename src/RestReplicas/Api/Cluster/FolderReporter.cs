using Microsoft.Extensions.Configuration.Json;
using RestReplicas.Api.Access;
using RestReplicas.Common.Credentials;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Cluster;

/// <summary>Keeps the fingerprints of the node's folder, if its settings are from a folder that <c>cluster init</c> has written.</summary>
internal sealed class FolderReporter
{
    private readonly KeysFile _keys;
    private readonly RevokedKeys _revoked;
    private readonly FolderAtStart? _folder;
    private volatile FolderContent? _content;

    public FolderReporter(IConfiguration configuration, KeysFile keys, RevokedKeys revoked)
    {
        _keys = keys;
        _revoked = revoked;
        _folder = FindFolder(configuration);
        Refresh();
    }

    /// <summary>Returns null without a folder. It takes the keys now, so that the status is right immediately after a revocation.</summary>
    public FolderStatus? Describe() => _content?.ToStatus(_keys.Entries, _revoked.All);

    /// <summary>Reads the files again. Only one thread may call this.</summary>
    public void Refresh()
    {
        if (_folder is not { } folder)
        {
            return;
        }

        var root = Path.GetDirectoryName(folder.SettingsFile)!;
        var revision = FolderRevision.Read(root);
        var needsRestart = FolderContent.ReadText(folder.SettingsFile) != folder.SettingsText;
        _content = new FolderContent(folder.SettingsText, folder.Settings, file => Path.Combine(root, file))
        {
            Revision = needsRestart ? _content?.Revision : revision,
        };
    }

    private static FolderAtStart? FindFolder(IConfiguration configuration)
    {
        var source = (configuration as IConfigurationRoot)?.Providers.OfType<JsonConfigurationProvider>().LastOrDefault()?.Source;
        var file = source?.FileProvider?.GetFileInfo(source.Path!).PhysicalPath;
        if (file is null || !File.Exists(Path.Combine(Path.GetDirectoryName(file)!, FolderContent.MonitorKey)))
        {
            return null;
        }

        return new FolderAtStart(file, FolderContent.ReadText(file) ?? "", Settings.Read(configuration));
    }

    private sealed record FolderAtStart(string SettingsFile, string SettingsText, Settings Settings);
}
