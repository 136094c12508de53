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

        folder.Save(renews: true);
        using var certificate = folder.NodeFolders.First().ReadCertificate()!;
        var end = certificate.NotAfter.ToUniversalTime();
        Console.WriteLine($"All nodes' folders have the settings of {FileNames.Description}, and new certificates until {end:yyyy-MM-dd}.");
        Console.WriteLine(folder.DeliveryAdvice(first: moved.Keys));
    }
}
