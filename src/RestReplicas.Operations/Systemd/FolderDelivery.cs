using RestReplicas.Common.Credentials;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Systemd;

/// <summary>Copies a node's folder over the installed one. Files that only the installed folder has stay, except its revision.</summary>
internal sealed record FolderDelivery(NodeFolder Source, NodeFolder Installed)
{
    /// <summary>Whether the source is the installed folder itself, as in an upgrade.</summary>
    public bool IsInPlace => Path.GetRelativePath(Installed.Root, Source.Root) == ".";

    /// <summary>The files that are copied as they are. The settings are last, because they mark the folder as installed.</summary>
    private IEnumerable<string> Content => new DirectoryInfo(Source.Root).GetFiles()
        .Where(file => !file.Name.StartsWith('.') && file.FullName != Environment.ProcessPath)
        .Where(file => !IsInPlace || file.LinkTarget is null)
        .Select(file => file.Name)
        .Except([FileNames.RevokedKeys, FileNames.Revision])
        .OrderBy(name => name == FileNames.Settings)
        .ThenBy(name => name, StringComparer.Ordinal);

    public List<string> FindChangedFiles() => [.. Content.Where(IsChanged)];

    /// <summary>Maps a path in the settings to the file whose content the service will find there after the delivery.</summary>
    public string Locate(string path) => FindCopied(path) is { } name ? Source.PathOf(name) : Path.GetFullPath(path, Installed.Root);

    /// <summary>Whether the file at a path of the settings comes with the folder.</summary>
    public bool Copies(string path) => FindCopied(path) is not null;

    public IEnumerable<string> ReadRevokedKeys() =>
        new[] { Source, Installed }.SelectMany(folder => RevocationList.Read(folder.PathOf(FileNames.RevokedKeys)).Hashes);

    /// <summary>
    /// Revocations are first, so that an older keys file revives no key for a moment. The revision is last, so that an interrupted copy
    /// is not taken for other content of the same revision.
    /// </summary>
    public void Copy(Action<string>? setAccess = null)
    {
        CopyFiles(Content, setAccess);
        if (File.Exists(Source.PathOf(FileNames.Revision)))
        {
            AtomicFile.Copy(Source.PathOf(FileNames.Revision), Installed.PathOf(FileNames.Revision), setAccess);
        }
        else
        {
            File.Delete(Installed.PathOf(FileNames.Revision));
        }
    }

    /// <summary>Copies only the API keys. The revision stays, because the node still lacks the other changes.</summary>
    public void CopyKeys(Action<string>? setAccess = null) => CopyFiles([FileNames.Keys, FileNames.MonitorKey], setAccess);

    /// <summary>Copies the deployment's record and then the files, so that an outdated folder cannot undo even a partial copy.</summary>
    private void CopyFiles(IEnumerable<string> names, Action<string>? setAccess)
    {
        MergeRevokedKeys(setAccess);
        foreach (var name in File.Exists(Source.PathOf(FileNames.Deployed)) ? names.Prepend(FileNames.Deployed) : names)
        {
            AtomicFile.Copy(Source.PathOf(name), Installed.PathOf(name), setAccess);
        }
    }

    private string? FindCopied(string path) =>
        Content.FirstOrDefault(name => Installed.PathOf(name) == Path.GetFullPath(path, Installed.Root));

    /// <summary>Each secret can be replaced, but folders that share none are from different runs of <c>cluster init</c>.</summary>
    public bool SharesSecret() => new[] { FileNames.Authority, FileNames.Secret, FileNames.BackupKey }.Any(name => !IsChanged(name));

    /// <summary>Whether the installed file is missing, or differs in more than its line ends.</summary>
    public bool IsChanged(string name) =>
        !File.Exists(Installed.PathOf(name))
        || !PortableFile.Read(Installed.PathOf(name)).AsSpan().SequenceEqual(PortableFile.Read(Source.PathOf(name)));

    private void MergeRevokedKeys(Action<string>? setAccess)
    {
        var (hashes, problem) = RevocationList.Read(Source.PathOf(FileNames.RevokedKeys));
        if (problem is not null)
        {
            ProgressBar.Say($"Warning: {problem}");
        }

        var target = Installed.PathOf(FileNames.RevokedKeys);
        var kept = File.Exists(target) ? File.ReadAllText(target).TrimEnd() + "\n" : "";
        var merged = kept + RevocationList.ToText(hashes.Except(RevocationList.Read(target).Hashes));
        if (merged != "")
        {
            AtomicFile.Write(target, merged, setAccess);
        }
    }
}
