using RestReplicas.Replication.Addresses;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication;

/// <summary>Passes what the node hears of other nodes' addresses to <see cref="PeerAddresses"/>, on the loop.</summary>
public sealed partial class Node
{
    /// <summary>The addresses that this node shares with its peers. The voters come first, because a header may not hold all.</summary>
    internal IReadOnlyList<PeerAddress> KnownPeers
    {
        get
        {
            var configuration = Status.View.Configuration;
            return [.. _peers.KnownAddresses.OrderBy(address => configuration?.Find(address.Name) is null)];
        }
    }

    internal AddressFile AddressFile { get; }

    /// <summary>Brings the addresses up to date, and tells the replica to whom it can announce itself.</summary>
    /// <param name="leader">The status of another node that leads; null if there is none.</param>
    internal void UpdateAddresses(PeerStatus? leader) => Post(() =>
    {
        if (leader is null)
        {
            _addresses.ForgetDeparted(View);
        }
        else
        {
            _addresses.RecordLeaderStatus(leader, View);
        }

        Step(new PeersKnown([.. _peers.KnownAddresses.Select(address => address.Name)]));
    });

    private void ReadStoredAddresses()
    {
        if (View.Configuration is { Cluster: var cluster })
        {
            _addresses.RecordStored(AddressFile.Read(cluster, _disk));
        }
    }

    /// <summary>Records the addresses in a message before the replica sends to them.</summary>
    private void RecordPeerAddress(Input input)
    {
        if (input is RequestReceived { Request: AnnounceRequest announce })
        {
            _addresses.RecordAnnounced(announce, View);
        }
        else if (input is ResponseReceived { Response: AnnounceResponse response })
        {
            _addresses.RecordResponse(response, View);
        }
    }
}
