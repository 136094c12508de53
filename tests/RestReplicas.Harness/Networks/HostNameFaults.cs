namespace RestReplicas.Harness.Networks;

/// <summary>Gives the replicas and the Redis servers of a cluster names, about which their name server can fall silent.</summary>
internal sealed class HostNameFaults
{
    private static readonly PreloadedLibrary Library = new("Networks/host-names.c");

    private readonly string _file = Path.GetTempFileName();
    private readonly Dictionary<string, string> _addresses = [];

    /// <summary>Before the cluster starts.</summary>
    public static async Task<HostNameFaults> Prepare(TestCluster cluster)
    {
        var names = new HostNameFaults();
        foreach (var node in cluster.Nodes)
        {
            await Library.PreloadInto(node);
            node.Settings["HOST_NAMES"] = names._file;
            node.Settings["Node__PublicListen"] = node.Url;
            foreach (var (key, value) in node.Settings.ToList())
            {
                // What others connect to. The node itself listens at the address.
                var name = key.StartsWith("Cluster__Voters__", StringComparison.Ordinal) ? key["Cluster__Voters__".Length..]
                    : key.StartsWith("Lease__Redis__", StringComparison.Ordinal) ? "redis" + key["Lease__Redis__".Length..]
                    : key is "Node__PeerUrl" or "Node__PublicUrl" ? node.Name : null;
                if (name is not null)
                {
                    node.Settings[key] = value!.Replace("127.0.0.1", name + ".test", StringComparison.Ordinal);
                    names._addresses[name + ".test"] = "127.0.0.1";
                }
            }
        }

        names.Write();
        return names;
    }

    /// <summary>As Docker's name server, which asks outside for a container that has ended.</summary>
    public void HangLookupsOf(string name)
    {
        _addresses[name + ".test"] = "silent";
        Write();
    }

    private void Write()
    {
        File.WriteAllLines(_file + ".new", _addresses.Select(name => $"{name.Key} {name.Value}"));
        File.Move(_file + ".new", _file, overwrite: true);
    }
}
