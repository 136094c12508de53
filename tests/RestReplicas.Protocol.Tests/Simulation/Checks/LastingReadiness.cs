namespace RestReplicas.Protocol.Tests.Simulation.Checks;

/// <summary>
/// Invariant 17: no change of role makes a ready node unready. A node is ready if it has a staleness bound, and its state is not damaged.
/// </summary>
internal sealed class LastingReadiness
{
    private readonly Dictionary<int, ReplicaView> _processes = [];

    public void Stepped(SimNode node, ReplicaView view)
    {
        var before = _processes.GetValueOrDefault(node.Process, view);
        _processes[node.Process] = view;
        if (before.Role != view.Role && before.Freshness is not null && view is { Freshness: null, Damaged: null })
        {
            throw new ViolationException(17, $"{node} lost its staleness bound as it went from {before.Role} to {view.Role}");
        }

        if (view is { Confirmation: not null, Serving: false })
        {
            throw new ViolationException(17, $"{node} counts as a confirmed leader, although it does not serve");
        }
    }
}
