using RestReplicas.Replication.Status;

namespace RestReplicas.Replication.Pending;

/// <summary>Refuses commands that cannot be added to the log, before they are queued.</summary>
internal static class WriteRefusals
{
    /// <summary>Returns null if the command may be queued.</summary>
    public static WriteResult? Find(Command command, NodeStatus status)
    {
        // Only an early exit: the replica checks the leadership again.
        if (status is { Draining: true } or { View.Role: not Role.Leader })
        {
            return new WriteResult.NotLeader();
        }

        if (status.View.StorageFull && command.Changes.Any(NeedsSpace))
        {
            return new WriteResult.StorageFull();
        }

        return null;
    }

    private static bool NeedsSpace(Change change) =>
        change is Change.Put or Change.PutIndex
            or ConstraintChange.PutUniqueIndex or ConstraintChange.CheckUniqueIndex or ConstraintChange.PutSchema;
}
