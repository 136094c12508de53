using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Patches;

/// <summary>Sends a write with typed patches, and sends it again with other variants until they fit the documents.</summary>
internal static class PatchSender
{
    /// <param name="create">Creates the request with the variants that are chosen now.</param>
    /// <param name="findAttempt">Returns the patch that a refusal is about; null if it is about something else.</param>
    public static async Task<Answer> Send(
        ReplicaStore store, Func<Request> create, Func<ReplicaStoreException, PatchAttempt?> findAttempt, CancellationToken cancelled)
    {
        var deadline = store.Deadline();
        for (var round = 0; ; round++)
        {
            try
            {
                return await store.Send(create() with { Round = round }, deadline, cancelled).ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (refusal.Outcome == WriteOutcome.NotApplied && findAttempt(refusal) is { } attempt)
            {
                if (!attempt.TryAdapt(refusal))
                {
                    throw attempt.Explain(refusal) ?? refusal;
                }

                if (deadline.IsOver)
                {
                    const string Message = "The time was over before the patch fitted documents that lack its fields. "
                        + "Nothing was changed. Store these fields first, with a query's PatchAsync.";
                    throw new ReplicaStoreException(Message, WriteOutcome.NotApplied, refusal) { IdempotencyKey = refusal.IdempotencyKey };
                }
            }
        }
    }
}
