using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Storage.Files;

namespace RestReplicas.Replication.Addresses;

/// <summary>
/// The file with the addresses that a node has learned. Its first line is a stamp: a hash of the addresses, the cluster, the disk, and the
/// node's settings for names and addresses. So a damaged file is ignored, and so is the file in a restored directory or in a copy with
/// other settings, which must not contact the original cluster.
/// </summary>
internal sealed class AddressFile(string directory, NodeOptions node, ClusterOptions options)
{
    public const string Name = "peers";

    private const int MaxBytes = 1024 * 1024;

    private readonly string _path = Path.Combine(directory, Name);

    /// <summary>Returns no addresses if the file is missing, cannot be read, or has another stamp.</summary>
    public IReadOnlyList<PeerAddress> Read(ClusterId cluster, DiskId disk)
    {
        try
        {
            if (new FileInfo(_path) is not { Exists: true, Length: <= MaxBytes })
            {
                return [];
            }

            var parts = File.ReadAllText(_path).Split('\n', count: 2);
            return parts is [var stamp, var list] && stamp == StampOf(cluster, disk, list) ? AddressList.Parse(list) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Replaces the file, unless it has these addresses.</summary>
    public void Update(ClusterId cluster, DiskId disk, IReadOnlyList<PeerAddress> addresses)
    {
        if (!Read(cluster, disk).SequenceEqual(addresses))
        {
            var list = AddressList.Format(addresses);
            DurableFile.Replace(_path, Encoding.UTF8.GetBytes($"{StampOf(cluster, disk, list)}\n{list}"));
        }
    }

    private string StampOf(ClusterId cluster, DiskId disk, string list)
    {
        var voters = AddressList.Format(options.VoterNames.Select(name => new PeerAddress(name, options.Voters[name.Value])));
        string?[] settings = [options.Name, voters, node.Name, node.PublicUrl, node.PublicListen, node.PeerUrl, node.PeerListen];
        var stamped = string.Join('\0', [cluster.ToString(), disk.ToString(), .. settings, list]);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(stamped)));
    }
}
