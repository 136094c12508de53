namespace RestReplicas.Replication;

/// <summary>Transfers leadership and changes voters, also before a leader stops (PROTOCOL.md, Staying leader and Members).</summary>
public sealed partial class Node
{
    private readonly List<(TaskCompletionSource<AdministrationReply> Operator, AdministrationReply Reply)> _operations = [];

    /// <summary>Chooses the given voter, or the most up-to-date one. New writes wait meanwhile, and are then redirected.</summary>
    public async ValueTask<TransferResult> Transfer(NodeName? to, CancellationToken cancellationToken)
    {
        var started = await Administer(new TransferLeadership(to), cancellationToken);
        if (started.Refusal is { } refusal)
        {
            return new TransferResult.Refused(refusal);
        }

        var status = await WaitForStatus(
            s => s.View is { TransferTo: null } view && (view.Role == Role.Leader || view.LeaderHeard),
            _options.ElectionSilence * 2,
            cancellationToken);
        return status.View is { Role: not Role.Leader, LeaderHeard: true, Leader: { } leader }
            ? new TransferResult.Done(leader)
            : new TransferResult.Failed();
    }

    /// <summary>Makes a learner a voter, or a voter a learner, and waits until the change is committed.</summary>
    public Task<ConfigurationResult> ChangeVoters(NodeName name, bool votes, TimeSpan timeout, CancellationToken cancellationToken) =>
        ChangeConfiguration(new ChangeVoters(name, votes), timeout, cancellationToken);

    /// <summary>Raises the cluster to the newest level that this node reads, and waits until the change is committed.</summary>
    public Task<ConfigurationResult> RaiseLevel(TimeSpan timeout, CancellationToken cancellationToken) =>
        ChangeConfiguration(new RaiseLevel(), timeout, cancellationToken);

    private async Task<ConfigurationResult> ChangeConfiguration(Input change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (LostFile is not null)
        {
            return new ConfigurationResult.Refused("This node's database was deleted. See the warnings in GET /cluster.", IsNoVoter: false);
        }

        var started = await Administer(change, cancellationToken);
        if (started.At is not { } position)
        {
            return new ConfigurationResult.Refused(started.Refusal ?? "This node does not lead.", started.IsNoVoter);
        }

        var status = await WaitForStatus(
            s => s.View.Term != position.Term || s.Applied.Index >= position.Index, timeout, cancellationToken);
        var isApplied = status.View.Term == position.Term && status.Applied.Index >= position.Index;
        return isApplied && status.View is { Configuration: { } configuration, Role: Role.Leader }
            ? new ConfigurationResult.Done(position, configuration)
            : new ConfigurationResult.Unknown(position);
    }

    private async Task<AdministrationReply> Administer(Input request, CancellationToken cancellationToken)
    {
        var reply = new TaskCompletionSource<AdministrationReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!Post(() => StartAdministration(request, reply)))
        {
            return AdministrationReply.Refused("This node is stopping.");
        }

        return await reply.Task.WaitAsync(cancellationToken);
    }

    private void StartAdministration(Input request, TaskCompletionSource<AdministrationReply> completion)
    {
        var reply = Step(request) switch
        {
            TransferRefused(var why) => AdministrationReply.Refused(why),
            ConfigurationRefused refused => AdministrationReply.Refused(refused.Why) with { IsNoVoter = refused.IsNoVoter },
            ConfigurationChanged(var position) => new AdministrationReply(Refusal: null, At: position),
            _ when _replica is null => AdministrationReply.Refused("This node is restarting from its database."),
            _ => new AdministrationReply(Refusal: null, At: null),
        };
        _operations.Add((completion, reply));
    }

    /// <summary>Replies to the operators. Runs after the status that shows their changes was published.</summary>
    private void CompleteAdministration()
    {
        _operations.ForEach(o => o.Operator.TrySetResult(o.Reply));
        _operations.Clear();
    }

    /// <summary>
    /// Transfers leadership, and then accepts no more writes. Runs before the host stops anything, because the listeners must still accept
    /// votes for the successor, and redirect clients to it. When the loop halts, it stops the host itself: then there is no transfer.
    /// </summary>
    private void TransferBeforeStop()
    {
        if (!_loopLock.IsHeldByCurrentThread)
        {
            Transfer(to: null, CancellationToken.None).AsTask().Wait(_options.ElectionSilence * 3);
        }

        _ = Drain();
    }

    /// <param name="Refusal">Why the operation was refused; null if it was started.</param>
    /// <param name="At">The operation's position in the log, if it has one.</param>
    private readonly record struct AdministrationReply(string? Refusal, Position? At)
    {
        public bool IsNoVoter { get; init; }

        public static AdministrationReply Refused(string why) => new(why, At: null);
    }
}
