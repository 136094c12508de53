using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Limits;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Api.Peers;

/// <summary>Turns the request of an invited follower into a stream of batches. The request lasts as long as the stream.</summary>
internal sealed class StreamUpgradeHandler(PeerClient peers, TimeProvider time)
{
    /// <param name="credentialsChanged">Ends the stream, because the follower must then authenticate again.</param>
    public async Task Serve(HttpContext context, NodeName follower, CancellationToken credentialsChanged)
    {
        var upgrade = context.Features.GetRequiredFeature<IHttpUpgradeFeature>();
        context.Response.Headers.Upgrade = StreamProtocol.Name;
        var takesAllFrames = context.Request.Headers[StreamProtocol.EmptyBatchesHeader] == "true";
        if (!upgrade.IsUpgradableRequest || context.Request.Headers.Upgrade != StreamProtocol.Name || !takesAllFrames)
        {
            context.Response.StatusCode = StatusCodes.Status426UpgradeRequired;
            return;
        }

        var invitation = context.Request.Headers[StreamProtocol.InvitationHeader].ToString();
        if (peers.StreamTo(follower) is not { } slot || slot.Invitation != invitation)
        {
            context.Response.StatusCode = StatusCodes.Status410Gone;
            return;
        }

        var connection = context.Features.GetRequiredFeature<OpenConnection>();
        var stream = new LeaderStream(await upgrade.UpgradeAsync(), connection.Abort);
        var stopping = context.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>().ConnectionClosedRequested;
        await using var closesAtShutdown = stopping.Register(stream.Close);
        await using var closesAtChange = credentialsChanged.Register(stream.Close);
        await stream.Run(opened => slot.Accept(invitation, opened), time);
    }
}
