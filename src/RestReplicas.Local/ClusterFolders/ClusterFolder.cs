using RestReplicas.Common.Credentials;
using RestReplicas.Configuration;
using RestReplicas.Local.Common;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Local.ClusterFolders;

/// <summary>The folder that <c>cluster init</c> writes. The nodes' folders in it can always be made again from its other files.</summary>
internal sealed class ClusterFolder(string root, ClusterDescription? description = null)
{
    /// <summary>The working directory, if it is a cluster's folder; otherwise null.</summary>
    public static ClusterFolder? Current =>
        File.Exists(FileNames.Description) && File.Exists(FileNames.Authority) ? new ClusterFolder(Environment.CurrentDirectory) : null;

    public static ClusterFolder Required => Current ?? throw new UserErrorException(
        $"Run this in the cluster's folder, which 'cluster init' has written. It has {FileNames.Description} and {FileNames.Authority}.");

    public ClusterDescription Description => description ??= ClusterDescription.Read(PathOf(FileNames.Description));

    public IReadOnlyList<Uri> Urls => [.. Description.Nodes.Values.Select(node => new Uri(node.Endpoint.PublicUrl))];

    public IEnumerable<NodeFolder> NodeFolders => Description.Nodes.Keys.Select(Node);

    public long? Revision => FolderRevision.Read(root);

    private FolderAuthority Authority => new(PathOf(FileNames.Authority), PathOf(FileNames.AuthorityKey));

    public string PathOf(string file) => Path.Combine(root, file);

    public NodeFolder Node(string name) => new(PathOf(name));

    /// <summary>Locks the folder for a change. The description is read again, because another command may just have changed it.</summary>
    public IDisposable Lock()
    {
        description = null;
        return FolderLock.Acquire(root);
    }

    /// <summary>Refuses a description that is not valid, and changes that <see cref="Save"/> would overwrite.</summary>
    public void Validate()
    {
        Description.Validate();
        ValidateRevision();
        if (NodeFolders.FirstOrDefault(node => node.HasEditedSettings) is { } edited)
        {
            throw new UserErrorException(
                $"{edited.SettingsFile} was edited, and would be overwritten. Move your changes to \"Settings\" in "
                + $"{FileNames.Description}, delete the edited file, and run this again. Nothing was changed.");
        }
    }

    /// <summary>Writes the description and all nodes' folders. After an interruption, any later call completes them.</summary>
    /// <param name="renews">Whether nodes get a new certificate even if they have one for their address.</param>
    /// <returns>The nodes that have got a new certificate. An operator's own certificate is never replaced.</returns>
    public IReadOnlyCollection<string> Save(bool renews = false)
    {
        Validate();
        var certificates = Description.Nodes
            .Where(node => NeedsCertificate(node.Key, renews))
            .ToDictionary(node => node.Key, node => Authority.Issue(node.Key, node.Value.Endpoint.Host));
        AtomicFile.Write(PathOf(FileNames.Description), Description.ToJson());
        foreach (var name in Description.Nodes.Keys)
        {
            var node = Node(name);
            DataFolders.Create(node.Root, isPrivate: true);
            foreach (var file in FileNames.Shared.Where(file => File.Exists(PathOf(file))))
            {
                AtomicFile.Copy(PathOf(file), node.PathOf(file));
            }

            if (certificates.TryGetValue(name, out var certificate))
            {
                AtomicFile.Write(node.PathOf(FileNames.Certificate), certificate);
            }

            node.WriteSettings(Description.SettingsOf(name));
        }

        RaiseRevision();
        return certificates.Keys;
    }

    /// <summary>Refuses a file that is not a number, because counting from the start would make the newest folder the oldest.</summary>
    public void ValidateRevision()
    {
        var file = PathOf(FileNames.Revision);
        if (Revision is null && File.Exists(file))
        {
            throw new UserErrorException($"{file} must contain one number. After a merge, keep the higher one. Nothing was changed.");
        }
    }

    public void RaiseRevision()
    {
        var revision = (NodeFolders.Select(node => node.Revision).Append(Revision).Max() ?? 0) + 1;
        foreach (var folder in NodeFolders.Select(node => node.Root).Where(Directory.Exists).Append(root))
        {
            AtomicFile.Write(Path.Combine(folder, FileNames.Revision), $"{revision}\n");
        }
    }

    /// <summary>Records that the cluster has run: nodes from these folders now expect backups in the backup location.</summary>
    public void RecordStarted()
    {
        foreach (var node in NodeFolders)
        {
            node.Permits.Revoke();
        }
    }

    /// <summary>Returns the commands that bring folders to their machines, a line for each.</summary>
    public string DeliveryCommands(IEnumerable<string> names) => string.Join('\n', names.Select(name =>
    {
        var folder = ShellWord.Of(Path.GetRelativePath(Environment.CurrentDirectory, PathOf(name)));
        var target = ShellWord.Of($"{Description.Nodes[name].Endpoint.UrlHost}:");
        return $"  scp -r {folder} {target}    and there: sudo ./restreplicas service install {name}";
    }));

    /// <param name="first">The nodes that the others cannot reach until they have their folders.</param>
    public string DeliveryAdvice(IEnumerable<string>? first = null) =>
        "A node has the change only when its folder is delivered. On one machine after the other:\n"
        + DeliveryCommands((first ?? []).Union(Description.Nodes.Keys));

    private bool NeedsCertificate(string name, bool renews)
    {
        using var certificate = Node(name).ReadCertificate();
        if (certificate is null)
        {
            return true;
        }

        var isDue = renews || !certificate.MatchesHostname(Description.Nodes[name].Endpoint.Host, allowCommonName: false);
        return isDue && Authority.HasIssued(certificate);
    }
}
