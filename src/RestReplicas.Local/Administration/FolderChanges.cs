using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Common;

namespace RestReplicas.Local.Administration;

/// <summary>The changes that need only the cluster's folder, and no running node.</summary>
internal static class FolderChanges
{
    public static void Add(Dictionary<string, NodeEndpoint> nodes)
    {
        var folder = ClusterFolder.Required;
        using var folderLock = folder.Lock();
        foreach (var (name, endpoint) in nodes)
        {
            if (folder.Description.Nodes.TryGetValue(name, out var known) && known.Endpoint != endpoint)
            {
                throw new UserErrorException(
                    $"{name} is at {known.Address} already. Nothing was changed. To move it: restreplicas cluster renew {name}={endpoint}");
            }

            folder.Description.Nodes.TryAdd(name, new NodeDescription { Address = endpoint.ToString() });
        }

        folder.Save();
        Console.WriteLine("Copy the single file 'restreplicas' to the new machine, and beside it the node's folder:");
        Console.WriteLine(folder.DeliveryCommands(nodes.Keys));
        foreach (var name in nodes.Keys.Except(folder.Description.Voters))
        {
            Console.WriteLine($"{name} joins as a learner, which serves reads. To make it a voter: restreplicas cluster promote {name}");
        }
    }

    /// <param name="moved">The nodes whose addresses change.</param>
    public static void Renew(Dictionary<string, NodeEndpoint> moved)
    {
        var folder = ClusterFolder.Required;
        using var folderLock = folder.Lock();
        foreach (var (name, endpoint) in moved)
        {
            var node = folder.Description.Nodes.GetValueOrDefault(name) ?? throw new UserErrorException(
                $"This cluster has no node {name}. Nothing was changed. To add it: restreplicas cluster add {name}={endpoint}");
            node.Address = endpoint.ToString();
        }

        var renewed = folder.Save(renews: true);
        Console.WriteLine($"All nodes' folders have the settings of {FileNames.Description}.");
        var certificates = folder.Description.Nodes.Keys.Select(name => (name, DescribeCertificate(folder, name, renewed.Contains(name))));
        Console.WriteLine(string.Join('\n', StatusWarnings.Group(certificates)));
        Console.WriteLine(folder.DeliveryAdvice(first: moved.Keys));
    }

    private static string DescribeCertificate(ClusterFolder folder, string name, bool isNew)
    {
        using var certificate = folder.Node(name).ReadCertificate()!;
        var end = certificate.NotAfter.ToUniversalTime();
        if (isNew)
        {
            return $"The new certificate is valid until {end:yyyy-MM-dd}.";
        }

        var host = folder.Description.Nodes[name].Endpoint.Host;
        var mismatch = certificate.MatchesHostname(host) ? "" : $" It is NOT valid for {host}: replace it before you deliver the folder.";
        return $"The certificate is kept, because this folder's authority did not issue it. It ends on {end:yyyy-MM-dd}.{mismatch} "
            + $"To get one from this folder, delete the node's {FileNames.Certificate}, and run this again.";
    }
}
