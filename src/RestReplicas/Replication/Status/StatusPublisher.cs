namespace RestReplicas.Replication.Status;

/// <summary>
/// Turns the loop's state into the <see cref="NodeStatus"/> that request threads read, and keeps the last error. The loop owns this class,
/// except for <see cref="Latest"/>, <see cref="Current"/> and <see cref="WaitFor"/>.
/// </summary>
internal sealed class StatusPublisher(
    NodeOptions node, ClusterOptions cluster, ReplicationOptions options, NodeWarnings warnings, ViewWarnings viewWarnings, ILogger log)
{
    private readonly NodeName _name = new(node.Name);
    private readonly NodeAddress _address = new(node.PublicUrl, node.PeerUrl);
    private readonly IReadOnlyList<NodeName> _configuredVoters = cluster.VoterNames;
    private readonly StatusWaiters _waiters = new(options.ReadQueue + options.WriteQueue);
    private readonly ViewLog _viewLog = new(new(node.Name), log);
    private volatile NodeStatus? _latest;
    private ClusterConfiguration? _compared;
    private string? _votersDiffer;

    /// <summary>The last published status; null before the node has started.</summary>
    public NodeStatus? Latest => _latest;

    /// <summary>Like <see cref="Latest"/>, but without a leader if that status is so old that this process was suspended.</summary>
    public NodeStatus Current
    {
        get
        {
            var status = _latest ?? throw new InvalidOperationException("The node has not started yet.");
            return NodeClock.Elapsed - status.At < options.QuorumTimeout
                ? status
                : status with { View = status.View with { LeaderHeard = false, Serving = false } };
        }
    }

    /// <summary>The error that the next status shows, in a sentence; null for none.</summary>
    public string? LastError { get; set; }

    /// <inheritdoc cref="StatusWaiters.Wait"/>
    public ValueTask<NodeStatus> WaitFor(Func<NodeStatus, bool> condition, TimeSpan timeout, CancellationToken cancellationToken) =>
        _waiters.Wait(() => Current, condition, timeout, cancellationToken);

    public void Publish(LoopState state, TimeSpan now)
    {
        var view = state.View;
        if (!ReferenceEquals(_latest?.View, view))
        {
            OnViewChanged(state);
        }

        _latest = new NodeStatus(
            NodeClock.Elapsed, _name, state.Disk, _address, view, state.Applied, LastError, state.Draining, _configuredVoters)
        {
            Digest = state.Digest,
            Warnings = warnings.Messages,
            LeaderKnownAt = view.LeaderHeard ? now : _latest?.LeaderKnownAt,
            HasCaughtUp = state.Applied.Index > 0 && (view.Freshness is not null || _latest is { HasCaughtUp: true }),
            LeaderLostAt = view.LeaderHeard ? null : _latest?.LeaderLostAt ?? now,
            Yields = state.Yields,
            FoundLeader = state.FoundLeader,
            SeeksLeader = state.SeeksLeader,
        };
        _waiters.Complete(_latest);
    }

    private void OnViewChanged(LoopState state)
    {
        CompareVoters(state.View);
        viewWarnings.Update(state.View);
        if (_latest?.View is not { } before)
        {
            return;
        }

        _viewLog.Write(before, state.View, state.HasReplica);
        if (before.Disputed is null && state.View.Disputed is { } index)
        {
            log.StatesDiffer(index);
            LastError = $"The states of the voters differ at index {index}, and no majority says which is right.";
        }
    }

    /// <summary>Logs if <c>Cluster:Voters</c> is not in force: operators might not know that only an empty node uses the setting.</summary>
    private void CompareVoters(ReplicaView view)
    {
        if (view.Configuration is not { } configuration || configuration == _compared)
        {
            return;
        }

        _compared = configuration;
        var inForce = configuration.Voters.Select(v => v.Name).OrderBy(n => n.Value, StringComparer.Ordinal).ToList();
        if (!inForce.SequenceEqual(_configuredVoters))
        {
            var configuredNames = string.Join(", ", _configuredVoters);
            var namesInForce = string.Join(", ", inForce);
            log.VotersDiffer(configuredNames, namesInForce);
            _votersDiffer = $"Cluster:Voters names {configuredNames}; the configuration in force names {namesInForce}.";
            LastError = _votersDiffer;
        }
        else if (LastError == _votersDiffer)
        {
            LastError = null;
        }
    }
}

/// <summary>The part of a <see cref="NodeStatus"/> that only the loop knows.</summary>
/// <param name="HasReplica">False while the node stops, or restarts from its database.</param>
internal readonly record struct LoopState(
    ReplicaView View, bool HasReplica, DiskId Disk, Position Applied, StateDigest Digest, bool Draining, string? Yields)
{
    public FoundLeader? FoundLeader { get; init; }

    public bool SeeksLeader { get; init; }
}
