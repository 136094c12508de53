using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Addresses;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Tests.Replication.Addresses;

/// <summary>This node is n1. The voters are n1 to n3, and n2 leads.</summary>
public sealed class PeerAddressesTests : IDisposable
{
    private static readonly ReplicaView View = Views.Following(term: 1, saved: 1) with { IsConfigurationCommitted = true };
    private static readonly ClusterId Cluster = View.Configuration!.Cluster;
    private static readonly PeerStatus Leader = new("n2") { Role = "leader", Term = 1, Cluster = Cluster.ToString() };

    private readonly PeerClient _peers = new(
        new NodeOptions { Name = "n1" },
        new ClusterOptions(),
        new ReplicationOptions(),
        TimeProvider.System,
        NullLogger<PeerClient>.Instance,
        () => new SocketsHttpHandler());

    private readonly PeerAddresses _addresses;

    public PeerAddressesTests() => _addresses = new PeerAddresses(_peers, quorumTimeout: TimeSpan.FromSeconds(1));

    public void Dispose() => _peers.Dispose();

    [Fact]
    public void The_leaders_status_has_the_addresses_of_silent_nodes_too_but_they_replace_no_report()
    {
        _peers.SetReported(new NodeName("n3"), "http://own");
        _peers.SetReported(new NodeName("n4"), "http://former");
        var status = Leader with
        {
            Followers = [Follower("n3", "http://former", silentMs: 5000), Follower("n4", "http://own", 10), Follower("n5", null, null)],
            KnownPeers = [At("n3", "former"), At("n5", "absent"), At("n6", "departed")],
        };

        _addresses.RecordLeaderStatus(status, View);

        Assert.Equal([At("n3", "own"), At("n4", "own"), At("n5", "absent")], _peers.KnownAddresses);
    }

    [Fact]
    public void Only_a_current_leader_with_a_committed_configuration_makes_a_node_forget_and_never_a_voter()
    {
        PeerAddress[] stored = [At("n3", "voter"), At("n4", "departed")];
        _addresses.RecordStored(stored);

        _addresses.RecordLeaderStatus(Leader with { Role = "follower" }, View);
        _addresses.RecordLeaderStatus(Leader with { Term = 0 }, View);
        _addresses.RecordLeaderStatus(Leader with { Cluster = "another" }, View);
        _addresses.RecordLeaderStatus(Leader, View with { IsConfigurationCommitted = false });
        _addresses.ForgetDeparted(View);
        Assert.Equal(stored, _peers.KnownAddresses);

        _addresses.RecordLeaderStatus(Leader, View);
        Assert.Equal([At("n3", "voter")], _peers.KnownAddresses);
    }

    [Fact]
    public void A_second_node_with_a_voters_name_displaces_that_voter_on_a_follower_only_without_a_leader()
    {
        var name = new NodeName("n3");
        _peers.SetReported(name, "http://voter");
        var header = new Header(name, new DiskId(Guid.Empty), Cluster, View.Term);
        var announcement = new AnnounceRequest(header, new NodeAddress("http://public", "http://second"));

        _addresses.RecordAnnounced(announcement, View);
        Assert.Equal([At("n3", "voter")], _peers.KnownAddresses);

        _addresses.RecordAnnounced(announcement, View with { LeaderHeard = false });
        Assert.Equal([At("n3", "second")], _peers.KnownAddresses);
    }

    [Fact]
    public void An_empty_node_takes_addresses_only_from_the_leader_that_admits_it()
    {
        var empty = View with { Configuration = null };
        var header = new Header(new NodeName("n2"), Views.Disk, Cluster, View.Term);
        var response = new AnnounceResponse(header, Wall: 0, Leader: null, Address: null) { KnownPeers = [At("n3", "voter")] };

        _addresses.RecordResponse(response, empty);
        Assert.Empty(_peers.KnownAddresses);

        _addresses.RecordResponse(response with { Leader = header.From }, empty);
        Assert.Equal([At("n3", "voter")], _peers.KnownAddresses);
    }

    private static PeerAddress At(string name, string host) => new(new NodeName(name), $"http://{host}");

    private static PeerStatus.FollowerStatus Follower(string name, string? url, double? silentMs) =>
        new(name, Disk: null, PublicUrl: null, Match: 0, silentMs, Counts: true) { PeerUrl = url };
}
