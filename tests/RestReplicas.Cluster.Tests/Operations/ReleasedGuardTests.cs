namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>tests/e2e/upgrades/upgrade-newest.sh runs this with the path of a release's RestReplicas.dll in RESTREPLICAS_EARLIER.</summary>
public sealed class ReleasedGuardTests : ClusterTest
{
    /// <summary>Several rounds of the guard, and more than a first election takes.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(10);

    /// <summary>Only one node cannot read its location, so the others must learn of that from its status.</summary>
    [Theory, Tier(Tier.Release)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_guard_of_one_release_holds_the_nodes_of_the_other(bool isHeldByRelease)
    {
        var earlier = Needs.EarlierRelease();
        var cluster = PrepareCluster(new() { RedisServers = 0, Settings = { ["Backups__GuardBootstrap"] = "true" } });
        var holder = cluster.Nodes[2];
        foreach (var node in cluster.Nodes)
        {
            node.Program = (node == holder) == isHeldByRelease ? earlier : Programs.Replica;
            node.Settings["Backups__To"] = node == holder ? Path.Combine(Folder, "missing") : Folder;
            await Permit(node, "first-start");
            node.Start();
        }

        await holder.Process.WaitForLine("starts no empty cluster");
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilLive()));
        await Task.Delay(Watch, Cancelled);
        Assert.DoesNotContain(true, await Task.WhenAll(cluster.Nodes.Select(node => node.Leads())));

        await Permit(holder, "start-empty");
        await cluster.Leader();
    }

    private static async Task Permit(ReplicaProcess node, string file)
    {
        var data = Directory.CreateDirectory(node.Settings["Node__DataDirectory"]!);
        await File.WriteAllTextAsync(Path.Combine(data.FullName, file), "", Cancelled);
    }
}
