using RestReplicas.Api.Errors;
using RestReplicas.Documents;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Consistency;

/// <summary>Explains to a client why its read is not served.</summary>
internal static class ReadRefusals
{
    public static Problem Of(ReadObstacle obstacle, ReadRequirements requirements, INodeView node) => obstacle switch
    {
        ReadObstacle.NoData => Problems.NoData(),
        ReadObstacle.Damaged => Problems.DamagedState(),
        ReadObstacle.NoLeader => Problems.NoLeader("No leader was found in time. Retry later, or read with consistency=local."),
        ReadObstacle.NotConfirmed => NotConfirmed(node.Status),
        ReadObstacle.TooStale => TooStale(requirements, ReadFacts.Of(node, node.Status)),
        ReadObstacle.WriteLost => Problems.WriteLost(requirements.MinPosition!.Value),
        _ => throw new ArgumentOutOfRangeException(nameof(obstacle)),
    };

    /// <param name="notFinal">The reason why a restore point cannot be read.</param>
    public static Problem OfRestorePoint(WriteResult notFinal, NodeStatus status) =>
        notFinal is DocumentRefusal.Unclear(var parameter, var why) ? Problems.InvalidRequest(parameter, why) : NotConfirmed(status);

    private static Problem NotConfirmed(NodeStatus status) => status.LeaderUrl() is null || status.FoundLeader is not null
        ? Problems.NoLeader("No leader was found in time to confirm that this state is current. Retry later.")
        : Problems.NoQuorum("No majority confirmed in time that the leader still leads. Retry later.");

    private static Problem TooStale(ReadRequirements requirements, ReadFacts facts)
    {
        var bound = facts.Staleness is { } staleness ? $"within {Math.Ceiling(staleness.TotalMilliseconds):F0} ms" : "without a bound";
        return Problems.TooStale(
            $"This node has applied {facts.Applied} and is fresh {bound}"
            + (requirements.MinPosition is { } position ? $"; {position} is required" : "")
            + ". Retry later, allow more staleness or time, or ask another node.");
    }
}
