namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>One cluster behind all balancers that compose/ has files for. HAProxy knows its nodes by name, as in containers.</summary>
public sealed class BalancedCluster : SkippingFixture
{
    private readonly bool _hasLongTimeouts;

    public BalancedCluster()
        : this(hasLongTimeouts: true)
    {
    }

    /// <param name="hasLongTimeouts">False: nodes and health checks have the timing that users get.</param>
    internal BalancedCluster(bool hasLongTimeouts) => _hasLongTimeouts = hasLongTimeouts;

    internal TestCluster Cluster { get => Started(field); private set; }

    /// <summary>The nodes' names and addresses.</summary>
    internal IEnumerable<(string Name, string Address)> Hosts => Cluster.Nodes.Select(node => (node.Name, new Uri(node.Url).Host));

    internal NameServer Names { get => Started(field); private set; }

    internal HaproxyProcess Haproxy { get => Started(field); private set; }

    internal NginxProcess Nginx { get => Started(field); private set; }

    protected override void CheckNeeds() => Needs.Programs("haproxy", "nginx", "dnsmasq");

    protected override async Task StartAsync()
    {
        var shape = BalancerCampaign.Shape(testbed: null);
        Cluster = new(shape with { HasSeparateAddresses = true, HasDefaultTimeouts = !_hasLongTimeouts, ReplacesSlowLeader = true });
        await Cluster.Start();
        Names = await NameServer.Start(Hosts);
        Haproxy = await HaproxyProcess.Start(Cluster, names: Names);
        Nginx = await NginxProcess.Start(Cluster);
    }

    protected override async Task StopAsync()
    {
        await Nginx.DisposeAsync();
        await Haproxy.DisposeAsync();
        await Names.DisposeAsync();
        await Cluster.End(showLogs: false);
    }
}
