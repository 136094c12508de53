using RestReplicas.Storage.Constraints;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Makes a write with <c>acks=leader</c> wait for its outcome if a constraint of its collection may refuse it, because otherwise nobody
/// would learn of the refusal. A leader proposes only after it has applied all entries of earlier terms, so the constraints that are not
/// applied are those that it has proposed itself. Owned by the loop.
/// </summary>
internal sealed class ConstraintTracker
{
    /// <summary>For each collection, the index of the last proposed entry that defines a constraint, until that index is applied.</summary>
    private readonly Dictionary<string, long> _proposed = new(StringComparer.Ordinal);

    /// <summary>Must be called just before the writes are proposed.</summary>
    /// <param name="first">The index that the first write will get.</param>
    /// <param name="constraints">The constraints of a state that includes the entries up to <paramref name="applied"/>.</param>
    public void Review(List<PendingWrite> batch, long first, long applied, ConstraintSet constraints)
    {
        foreach (var (collection, index) in _proposed)
        {
            if (index <= applied)
            {
                _proposed.Remove(collection);
            }
        }

        for (var i = 0; i < batch.Count; i++)
        {
            var write = batch[i];
            if (write.Changes is [ConstraintChange.PutSchema or ConstraintChange.PutUniqueIndex])
            {
                _proposed[write.Changes[0].Collection] = first + i;
            }

            if (write.Acks == Acks.Leader && write.Changes.Any(change => MayBeRefused(change, constraints)))
            {
                write.Acks = Acks.Majority;
            }
        }
    }

    /// <summary>A change that names a schema is stale if that schema was deleted since it was checked.</summary>
    private bool MayBeRefused(Change change, ConstraintSet constraints) =>
        change is Change.Invalid or Change.Put { Schema: not 0 }
        || constraints[change.Collection].CanRefuse
        || _proposed.ContainsKey(change.Collection);
}
