using RestReplicas.Common;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.Locks;

/// <summary>The result of a patch that was given to the node. The next patch of the document may be computed from it.</summary>
internal sealed record QueuedPut(Change.Put Put, PendingWrite Write)
{
    public bool HasResult => Write.Answer.IsCompleted;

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
