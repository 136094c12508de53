using RestReplicas.Common;
using StackExchange.Redis.Configuration;

namespace RestReplicas.Replication.Lease;

/// <summary>Resolves host names for the client library, which would block a thread of the pool for that.</summary>
internal sealed class RedisNameResolver : Tunnel
{
    public override async ValueTask<EndPoint?> GetSocketConnectEndpointAsync(EndPoint endpoint, CancellationToken cancellationToken)
    {
        if (await HostNames.Find(endpoint, cancellationToken) is [var only])
        {
            return only;
        }

        // Find out on which of several addresses the server listens: localhost, for example, is ::1 and 127.0.0.1.
        using var answering = await HostNames.Connect(endpoint, cancellationToken);
        return answering.RemoteEndPoint;
    }
}
