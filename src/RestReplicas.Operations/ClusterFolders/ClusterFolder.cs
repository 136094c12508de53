using RestReplicas.Common.Credentials;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The folder that <c>cluster init</c> writes. Its subfolders can always be made again from its other files.</summary>
internal sealed class ClusterFolder(string root, ClusterDescription? description = null)
{
    public static readonly string DeliveryAdvice =
        $"The machines get the change with: restreplicas cluster deploy{ProgramPaths.DeployedProgram}";

    /// <summary>The working directory, if it is a cluster's folder; otherwise null.</summary>
    public static ClusterFolder? Current => Find(".");

    public static ClusterFolder Required => Current ?? throw new UserErrorException(
        $"Run this in the cluster's folder, which 'cluster init' has written. It has {FileNames.Description} and {FileNames.Authority}.");

    public ClusterDescription Description => description ??= ClusterDescription.Read(PathOf(FileNames.Description));

    public IReadOnlyList<Uri> Urls => [.. Description.Nodes.Values.Select(node => new Uri(node.Endpoint.PublicUrl))];

    public IEnumerable<NodeFolder> NodeFolders => Description.Nodes.Keys.Select(Node);

    public BalancerFolder? Balancer => Description.Balancer is { } balancer ? new BalancerFolder(this, balancer) : null;

    /// <summary>The folder for Prometheus and Grafana; null if a node has the same name as that folder.</summary>
    public MonitoringFolder? Monitoring =>
        Description.Nodes.Keys.Contains(FileNames.Monitoring, StringComparer.OrdinalIgnoreCase) ? null : new MonitoringFolder(this);

    public long? Revision => FolderRevision.Read(root);

    public FolderHistory History => new(this);

    private FolderAuthority Authority => new(PathOf(FileNames.Authority), PathOf(FileNames.AuthorityKey));

    public static ClusterFolder At(string path) => Find(path) ?? throw new UserErrorException(
        $"'{path}' is neither an option nor a folder with {FileNames.Description} and {FileNames.Authority}. --help shows the options.");

    /// <summary>Returns the files of a subfolder that are meant for its machine.</summary>
    public static IEnumerable<FileInfo> ListFiles(string path) => (Directory.Exists(path) ? new DirectoryInfo(path).GetFiles() : [])
        .Where(file => !file.Name.StartsWith('.'))
        .OrderBy(file => file.Name, StringComparer.Ordinal);

    public IEnumerable<(string Path, string Hash)> HashFiles(string subfolder) => ListFiles(PathOf(subfolder))
        .Select(file => ($"{subfolder}/{file.Name}", Convert.ToHexStringLower(SHA256.HashData(PortableFile.Read(file.FullName)))));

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

    /// <summary>Writes the description and all subfolders. After an interruption, any later call completes them.</summary>
    /// <param name="renews">Whether the nodes and the balancer get a new certificate even if they have one for their address.</param>
    /// <returns>The subfolders that have got a new certificate. An operator's own certificate is never replaced.</returns>
    public IReadOnlyCollection<string> Save(bool renews = false)
    {
        Validate();
        var certificates = IssueCertificates(renews);
        WriteDescription();
        WriteNodeFolders(certificates);
        RaiseRevision();
        Balancer?.Write(certificates.GetValueOrDefault(FileNames.Balancer));
        Monitoring?.Write();
        return certificates.Keys;
    }

    /// <summary>Brings the subfolders up to date, but issues no certificate. The revision rises only if a node's folder changes.</summary>
    public void Refresh()
    {
        Validate();
        if (string.Join(", ", FindDueCertificates(renews: false).Select(due => due.Name)) is { Length: > 0 } names)
        {
            throw new UserErrorException(
                $"There is no certificate for the address of {names}. Nothing was changed. Run 'restreplicas cluster renew' first.");
        }

        var before = History.ComputeState();
        WriteNodeFolders(certificates: []);
        if (Revision is null || History.ComputeState() != before || History.HasUnrecordedChange)
        {
            RaiseRevision();
        }

        History.Record();
        Balancer?.Write(certificate: null);
        Monitoring?.Write();
    }

    public void WriteDescription() => AtomicFile.Write(PathOf(FileNames.Description), Description.ToJson());

    /// <summary>
    /// Refuses a revision file without a number, because restarting the count would make the newest folder look the oldest.
    /// </summary>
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

        History.Record();
    }

    /// <summary>Lets nodes from these folders start a cluster although the backup location is empty.</summary>
    public void GrantFirstStart()
    {
        foreach (var node in NodeFolders)
        {
            DataFolders.Create(node.PathOf(FileNames.Data), isPrivate: true);
            node.Permits.GrantFirstStart();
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

    /// <summary>Says how the balancer and Prometheus get their files.</summary>
    public string OtherDeliveryAdvice() => $"{Balancer?.DeliveryAdvice()}\n{Monitoring?.DeliveryAdvice}".Trim();

    private static ClusterFolder? Find(string path) =>
        File.Exists(Path.Combine(path, FileNames.Description)) && File.Exists(Path.Combine(path, FileNames.Authority))
            ? new ClusterFolder(Path.GetFullPath(path, Environment.CurrentDirectory))
            : null;

    private void WriteNodeFolders(Dictionary<string, string> certificates)
    {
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
    }

    /// <summary>Returns the new certificates by subfolder. Writes nothing, so a missing key of the authority changes no file.</summary>
    private Dictionary<string, string> IssueCertificates(bool renews) => FindDueCertificates(renews)
        .ToDictionary(due => due.Name, due => Authority.Issue(due.Name, due.Hosts, isNode: Description.Nodes.ContainsKey(due.Name)));

    private IEnumerable<(string Name, IEnumerable<string> Hosts)> FindDueCertificates(bool renews)
    {
        foreach (var (name, node) in Description.Nodes)
        {
            string[] hosts = Balancer is null ? [node.Endpoint.Host] : [node.Endpoint.Host, BalancerFolder.SharedNodeName];
            if (NeedsCertificate(Node(name).PathOf(FileNames.Certificate), hosts, renews))
            {
                yield return (name, hosts);
            }
        }

        if (Balancer is { } balancer && NeedsCertificate(balancer.CertificatePath, balancer.Description.Hosts, renews))
        {
            yield return (FileNames.Balancer, balancer.Description.Hosts);
        }
    }

    private bool NeedsCertificate(string file, IEnumerable<string> hosts, bool renews)
    {
        using var certificate = CertificateFile.Read(file);
        if (certificate is null)
        {
            return true;
        }

        var isDue = renews || !hosts.All(host => certificate.MatchesHostname(host, allowCommonName: false));
        return isDue && Authority.HasIssued(certificate);
    }
}
