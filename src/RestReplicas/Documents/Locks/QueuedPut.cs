using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.Locks;

/// <summary>The result of a patch that was given to the node. The next patch of the document may be computed from it.</summary>
/// <param name="Chain">The same object for all puts that were computed from each other. After one has failed, the rest are stale.</param>
internal sealed record QueuedPut(Change.Put Put, PendingWrite Write, object Chain)
{
    public bool HasResult => Write.Answer.IsCompleted;

    /// <summary>
    /// Whether a patch can be computed from this put. Its version is not known yet, nor the time from which its expiry counts. Patches of a
    /// large document wait, because each would hold a copy of it.
    /// </summary>
    /// <param name="patch">The patch's change, without its body.</param>
    public bool CanPrecede(Change.Put patch)
    {
        var knowsExpiry = patch.Expiry is not null || Put.Expiry is not { IsRelative: true };
        return patch.Condition is not Condition.AtVersion && knowsExpiry && Put.Body.Length <= WorkBudget.QuickBytes;
    }

    /// <summary>Waits for the result of the write. Returns false if the time is over first.</summary>
    public async ValueTask<bool> WaitForResult(Deadline deadline, CancellationToken cancelled)
    {
        try
        {
            await Write.Answer.WaitAsync(deadline.Remaining, cancelled);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
