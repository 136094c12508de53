using System.Security.Cryptography.X509Certificates;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The folder with all that HAProxy or nginx needs.</summary>
internal sealed class BalancerFolder(ClusterFolder cluster, BalancerDescription description)
{
    /// <summary>The second name in each node's certificate, because nginx verifies all nodes with one name.</summary>
    public const string SharedNodeName = "node.restreplicas.internal";

    public BalancerDescription Description => description;

    public string CertificatePath => PathOf(FileNames.BalancerCertificate);

    private string Root => cluster.PathOf(FileNames.Balancer);

    private Dictionary<string, NodeDescription> Nodes => cluster.Description.Nodes;

    /// <summary>Writes the folder. The nodes must have their certificates already.</summary>
    /// <param name="certificate">The new certificate with its key; null to keep the present one.</param>
    public void Write(string? certificate)
    {
        DataFolders.Create(Root, isPrivate: true);
        if (certificate is not null)
        {
            AtomicFile.Write(CertificatePath, certificate);
        }

        var sharedName = FindSharedName();
        if (sharedName is null)
        {
            ProgressBar.Say(
                "Warning: nginx cannot verify all nodes, because their certificates have no host name in common. "
                + $"Add {SharedNodeName} to your own certificates, and run 'cluster renew'. HAProxy does not need that name.");
        }

        var configuration = new BalancerConfiguration(description, Nodes, BalancerTimes.Of(cluster.Description));
        AtomicFile.Copy(cluster.PathOf(FileNames.Authority), PathOf(FileNames.AuthorityCopy));
        GeneratedFile.Write(PathOf("haproxy.cfg"), configuration.ForHaproxy(CertifiedNameOf));
        GeneratedFile.Write(PathOf("restreplicas-nginx.conf"), configuration.ForNginx(sharedName ?? SharedNodeName));
    }

    public string DeliveryAdvice()
    {
        var folder = ShellWord.Of(Path.GetRelativePath(Environment.CurrentDirectory, Root));
        var copies = description.Machines.DefaultIfEmpty(description.Endpoint.Host)
            .Select(host => description.Endpoint with { Host = host })
            .Select(machine => $"  scp -r {folder} {ShellWord.Of($"{machine.UrlHost}:")}");
        return $"""
            For the balancer at {description.Endpoint.PublicUrl}:
            {string.Join('\n', copies)}
            and there, for HAProxy (this replaces its configuration) or for nginx:
              sudo install -b -m 600 balancer/* {BalancerConfiguration.HaproxyDirectory}/ && sudo systemctl reload-or-restart haproxy
              sudo install -m 600 balancer/* {BalancerConfiguration.NginxDirectory}/ && sudo systemctl reload-or-restart nginx
            """;
    }

    private static bool IsHostName(string host) => Uri.CheckHostName(host) == UriHostNameType.Dns;

    private string PathOf(string file) => Path.Combine(Root, file);

    /// <summary>
    /// Returns the name that HAProxy verifies. HAProxy ignores a certificate's IP addresses, but accepts its common name.
    /// </summary>
    private string CertifiedNameOf(string node)
    {
        var host = Nodes[node].Endpoint.Host;
        if (IsHostName(host))
        {
            return host;
        }

        using var certificate = cluster.Node(node).ReadCertificate()!;
        var names = HostNamesOf(node).Prepend(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        return names.FirstOrDefault(name => Uri.CheckHostName(name) != UriHostNameType.Unknown, node);
    }

    private string? FindSharedName() =>
        Nodes.Keys.SelectMany(HostNamesOf).Prepend(SharedNodeName).FirstOrDefault(name => Nodes.Keys.All(node => IsCertified(node, name)));

    /// <summary>Returns the host names in a node's certificate, with an example for each wildcard.</summary>
    private List<string> HostNamesOf(string node)
    {
        using var certificate = cluster.Node(node).ReadCertificate()!;
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(list => list.EnumerateDnsNames());
        return [.. names.Select(name => name.Replace("*", "node", StringComparison.Ordinal)).Where(IsHostName)];
    }

    private bool IsCertified(string node, string name)
    {
        using var certificate = cluster.Node(node).ReadCertificate()!;
        return certificate.MatchesHostname(name);
    }
}
