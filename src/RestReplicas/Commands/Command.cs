namespace RestReplicas.Commands;

/// <summary>
/// The changes of one log entry: a client's request, or the removal of hidden documents by the leader. Ids and bodies are already computed,
/// so the outcome depends only on the entry and the state before it.
/// </summary>
/// <param name="Key">Null if the request has no Idempotency-Key.</param>
/// <param name="Changes">At least one, and at most one per document. All are applied, or none.</param>
public sealed record Command(IdempotencyKey? Key, IReadOnlyList<Change> Changes)
{
    /// <summary>The lowest level of the cluster at which all nodes can read the command.</summary>
    public int Level => Changes.Max(change => change switch
    {
        Change.Put { Expiry: not null } or Change.DeleteAll or Change.RemoveHidden => ClusterLevel.Expiry,
        Change.Forget => ClusterLevel.History,
        Change.PutIndex { NeedsMoreIndexPaths: true } => ClusterLevel.MoreIndexPaths,
        _ => ClusterLevel.First,
    });
}
