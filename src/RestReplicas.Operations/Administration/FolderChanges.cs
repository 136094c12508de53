using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Administration;

/// <summary>The changes that need only the cluster's folder, and no running node.</summary>
internal static class FolderChanges
{
    public static void Add(Dictionary<string, NodeEndpoint> nodes, bool areVoters)
    {
        var folder = ClusterFolder.Required;
        using var folderLock = folder.Lock();
        var isNewCluster = folder.NodeFolders.All(node => node.Permits.IsFirstStart);
        foreach (var (name, endpoint) in nodes)
        {
            if (folder.Description.Nodes.TryGetValue(name, out var known) && known.Endpoint != endpoint)
            {
                throw new UserErrorException(
                    $"{name} is at {known.Address} already. Nothing was changed. To move it: restreplicas cluster renew {name}={endpoint}");
            }

            folder.Description.Nodes.TryAdd(name, new NodeDescription { Address = endpoint.ToString() });
            if (areVoters && folder.Description.Nodes[name] is { Voter: false } learner)
            {
                learner.Voter = true;
                learner.AwaitsVote = true;
            }
        }

        folder.Save();
        if (areVoters && isNewCluster)
        {
            folder.GrantFirstStart();
        }

        Console.WriteLine(ClusterFolder.DeliveryAdvice);
        foreach (var name in nodes.Keys.Except(folder.Description.Voters))
        {
            Console.WriteLine($"{name} joins as a learner, which serves reads. To make it a voter: restreplicas cluster promote {name}");
        }

        Console.WriteLine(folder.OtherDeliveryAdvice());
    }

    /// <param name="moved">The nodes whose addresses change.</param>
    /// <param name="balancer">The new balancer; null to change nothing about it.</param>
    public static void Renew(Dictionary<string, NodeEndpoint> moved, BalancerDescription? balancer)
    {
        var folder = ClusterFolder.Required;
        using var folderLock = folder.Lock();
        foreach (var (name, endpoint) in moved)
        {
            var node = folder.Description.Nodes.GetValueOrDefault(name) ?? throw new UserErrorException(
                $"This cluster has no node {name}. Nothing was changed. To add it: restreplicas cluster add {name}={endpoint}");
            node.Address = endpoint.ToString();
        }

        folder.Description.Balancer = balancer ?? folder.Description.Balancer;
        var renewed = folder.Save(renews: true);
        Console.WriteLine($"All nodes' folders have the settings of {FileNames.Description}.");
        var sentences = DescribeCertificates(folder, renewed).GroupBy(sentence => sentence.Text, sentence => sentence.Owner);
        Console.WriteLine(string.Join('\n', sentences.Select(names => $"{string.Join(", ", names)}: {names.Key}")));
        Console.WriteLine(ClusterFolder.DeliveryAdvice);
        Console.WriteLine(folder.OtherDeliveryAdvice());
    }

    private static IEnumerable<(string Owner, string Text)> DescribeCertificates(ClusterFolder folder, IReadOnlyCollection<string> renewed)
    {
        foreach (var (name, node) in folder.Description.Nodes)
        {
            var file = folder.Node(name).PathOf(FileNames.Certificate);
            yield return (name, DescribeCertificate(file, node.Endpoint.Host, renewed.Contains(name)));
        }

        if (folder.Balancer is { } balancer)
        {
            var isNew = renewed.Contains(FileNames.Balancer);
            yield return (FileNames.Balancer, DescribeCertificate(balancer.CertificatePath, balancer.Description.Endpoint.Host, isNew));
        }
    }

    private static string DescribeCertificate(string file, string host, bool isNew)
    {
        using var certificate = CertificateFile.Read(file)!;
        var end = certificate.NotAfter.ToUniversalTime();
        if (isNew)
        {
            return $"The new certificate is valid until {end:yyyy-MM-dd}.";
        }

        var mismatch = certificate.MatchesHostname(host) ? "" : $" It is NOT valid for {host}: replace it before you deploy.";
        return $"The certificate is kept, because this folder's authority did not issue it. It ends on {end:yyyy-MM-dd}.{mismatch} "
            + $"To get one from this folder, delete its {Path.GetFileName(file)}, and run this again.";
    }
}
