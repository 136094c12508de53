using Microsoft.Extensions.Configuration.Json;
using RestReplicas.Api.Access;
using RestReplicas.Common.Credentials;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Hosting;

/// <summary>Keeps the fingerprints of the node's folder in its status.</summary>
internal sealed class FolderReporter(string settingsFile, Settings settings)
{
    private readonly string _root = Path.GetDirectoryName(settingsFile)!;
    private readonly string _settingsAtStart = FolderContent.ReadText(settingsFile) ?? "";
    private volatile FolderContent? _content;

    /// <summary>Returns null unless the node's settings are from a folder that <c>cluster init</c> has written.</summary>
    public static FolderReporter? Attach(Node node, IConfiguration configuration, KeysFile keys, RevokedKeys revoked)
    {
        var source = (configuration as IConfigurationRoot)?.Providers.OfType<JsonConfigurationProvider>().LastOrDefault()?.Source;
        var file = source?.FileProvider?.GetFileInfo(source.Path!).PhysicalPath;
        if (file is null || !File.Exists(Path.Combine(Path.GetDirectoryName(file)!, FolderContent.MonitorKey)))
        {
            return null;
        }

        var reporter = new FolderReporter(file, Settings.Read(configuration));
        reporter.Refresh();

        // The keys are taken at each report, so that the status is right immediately after a revocation.
        node.DescribeFolder = () => reporter._content?.ToStatus(keys.Entries, revoked.All);
        return reporter;
    }

    /// <summary>Reads the files again. Only one thread may call this.</summary>
    public void Refresh()
    {
        var revision = FolderRevision.Read(_root);
        var needsRestart = FolderContent.ReadText(settingsFile) != _settingsAtStart;
        _content = new FolderContent(_settingsAtStart, settings, file => Path.Combine(_root, file))
        {
            Revision = needsRestart ? _content?.Revision : revision,
        };
    }
}
