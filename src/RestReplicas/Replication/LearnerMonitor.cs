using RestReplicas.Common;
using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>Tells <see cref="AbsentLearners"/> which nodes follow this one.</summary>
internal sealed class LearnerMonitor(Node node) : PollingService(TimeSpan.FromSeconds(1))
{
    private readonly AbsentLearners _absent = new(node.Warnings);

    protected internal override Task Poll(CancellationToken stopping)
    {
        var view = node.Status.View;
        var voters = view.Configuration?.Voters.Select(voter => voter.Name) ?? [];
        _absent.Update(view.Role == Role.Leader, [.. voters], [.. view.Followers.Select(follower => follower.Name)], NodeClock.Elapsed);
        return Task.CompletedTask;
    }
}
