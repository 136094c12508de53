using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Finds out whether forwarding fails because the leader's client port is closed. Such a leader keeps leading, because the nodes replicate
/// through another port.
/// </summary>
public sealed class LeaderPortWatch(INodeView node, NodeWarnings warnings, HttpForwarder forwarder)
{
    /// <summary>
    /// The time before a port counts as closed. It exceeds the handover of a stopping leader, which closes its client port first.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private volatile ClosedPort? _closed;
    private bool _isWatching;

    public static Diagnostic Describe(string leader, string url) => new(
        $"{leader} leads, but cannot be reached at its address for clients, {url}.",
        "Open that port in the firewall, or correct its Node:PublicUrl or certificate. "
        + $"To let another node lead now, restart {leader}: it hands over as it stops.");

    /// <summary>Returns the cause and the way out; null unless this leader's port is known to be closed.</summary>
    public string? ObstacleOf(NodeAddress leader) => _closed is { } closed && closed.Leader == leader ? closed.Diagnostic.Detail : null;

    /// <summary>Probes the leader after a failed request, until it answers or no longer leads.</summary>
    public void Suspect(NodeAddress leader)
    {
        if (!Interlocked.Exchange(ref _isWatching, true))
        {
            _ = Watch(leader);
        }
    }

    private async Task Watch(NodeAddress leader)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            while (!await forwarder.AnswersAsLeader(leader) && FollowedAt(leader) is { } name)
            {
                if (Stopwatch.GetElapsedTime(started) >= Grace && node.Status.LeaderElsewhere == leader)
                {
                    Publish(new ClosedPort(leader, Describe(name, leader.PublicUrl)));
                }

                await Task.Delay(Interval);
            }
        }
        finally
        {
            Publish(closed: null);
            Volatile.Write(ref _isWatching, false);
        }
    }

    /// <summary>Returns the name of the leader; null unless this node follows a leader with this address.</summary>
    private string? FollowedAt(NodeAddress leader) =>
        node.Status is { Draining: false, View: { LeaderHeard: true } view } && view.LeaderAddress == leader ? view.Leader?.Value : null;

    private void Publish(ClosedPort? closed)
    {
        _closed = closed;
        warnings.Set(Topics.LeaderPort, closed?.Diagnostic);
    }

    private sealed record ClosedPort(NodeAddress Leader, Diagnostic Diagnostic);
}
