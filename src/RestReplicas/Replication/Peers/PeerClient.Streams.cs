using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Both sides of an invitation to a stream (<see cref="StreamProtocol"/>).</summary>
public sealed partial class PeerClient
{
    /// <summary>The leader's stream to a follower; null if the follower is unknown.</summary>
    internal StreamSlot? StreamTo(NodeName follower) => _peers.GetValueOrDefault(follower)?.Stream;

    /// <summary>Creates the request with which a follower accepts an invitation.</summary>
    internal HttpRequestMessage CreateUpgrade(Uri leader, string invitation)
    {
        var request = CreateRequest(HttpMethod.Get, new Uri(leader, PeerRoutes.Stream));
        request.Headers.Connection.Add("Upgrade");
        request.Headers.Upgrade.ParseAdd(StreamProtocol.Name);
        request.Headers.Add(StreamProtocol.InvitationHeader, invitation);
        request.Headers.Add(StreamProtocol.EmptyBatchesHeader, "true");
        return request;
    }
}
