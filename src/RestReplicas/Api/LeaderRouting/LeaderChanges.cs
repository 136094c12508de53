using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Cancels the wait for a leader's response when the leader's term is over, because a frozen leader does not close its connections. If the
/// same node leads again after a network failure, TCP may take seconds to retransmit lost data, so a new request is faster. All requests to
/// one leader share one waiter, because the node checks every waiter whenever its status changes.
/// </summary>
public sealed class LeaderChanges(INodeView node)
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The wait between two checks, because <see cref="Node.WaitForStatus"/> returns immediately if too many requests wait.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private (NodeAddress? Address, Term Term) _leader;
    private CancellationToken _replaced;

    /// <summary>Returns a token that is cancelled when another node leads, or the same one in a later term.</summary>
    public CancellationToken Replaced(NodeAddress address)
    {
        var leader = (address, node.Status.View.Term);
        lock (_lock)
        {
            if (_leader != leader || _replaced.IsCancellationRequested)
            {
                var replaced = new CancellationTokenSource();
                _leader = leader;
                _replaced = replaced.Token;
                _ = CancelWhenReplaced(leader, replaced);
            }

            return _replaced;
        }
    }

    private async Task CancelWhenReplaced((NodeAddress Address, Term Term) leader, CancellationTokenSource replaced)
    {
        for (var status = node.Status;
            !IsReplaced(status);
            status = await node.WaitForStatus(IsReplaced, WaitLimit, CancellationToken.None))
        {
            if (status.Draining)
            {
                return; // requests in progress are still answered
            }

            await Task.Delay(Pause);
        }

        await replaced.CancelAsync();

        bool IsReplaced(NodeStatus status) => status.Leads || (status.LeaderElsewhere is { } other && (other, status.View.Term) != leader);
    }
}
