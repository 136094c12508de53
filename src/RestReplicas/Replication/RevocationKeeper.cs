using RestReplicas.Common;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Replication;

/// <summary>Saves the revoked keys that this node has heard of, and brings them into the replicated state.</summary>
internal sealed class RevocationKeeper(Node node, RevokedKeys revoked, PeerClient peers) : PollingService(TimeSpan.FromSeconds(0.25))
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (ExecuteTask is { IsCompleted: true })
        {
            Save();
        }
    }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        Save();
        var status = node.Status;
        if (status is not { Damage: null } || revoked.Unstored is not { Count: > 0 } unstored)
        {
            return;
        }

        if (status.Leads)
        {
            await node.Write(Command.Revoking(unstored).First(), Acks.Majority, TimeLimit, CancellationToken.None);
        }
        else if (status is { LeaderElsewhere: not null, View.Leader: { } leader })
        {
            await peers.SendRevocations(leader, [.. unstored.Take(Command.MaxRevocations)], TimeLimit);
        }
    }

    private void Save()
    {
        try
        {
            // The file must have the keys of the state that has caught up, because a power failure can take that state back.
            var hasCaughtUp = revoked.MayBeIncomplete && node.Status.View.Freshness is not null;
            revoked.Save();
            if (hasCaughtUp)
            {
                revoked.MarkComplete();
            }

            node.Warnings.Set(Topics.RevokedKeys, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var diagnostic = new Diagnostic(
                $"The revoked keys cannot be saved in the data directory, but stay revoked for now: {e.Message}");
            node.Warnings.Set(Topics.RevokedKeys, diagnostic);
        }
    }
}
