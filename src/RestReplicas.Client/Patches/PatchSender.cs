using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Patches;

/// <summary>Sends a write with typed patches, and sends it again with other variants until they fit the documents.</summary>
internal static class PatchSender
{
    /// <param name="create">Creates the request with the variants that are chosen now.</param>
    /// <param name="attempts">By the number of their operation in a batch; the patch of a single document has 0.</param>
    public static async Task<Response> Send(
        ReplicaStore store, Func<Request> create, Dictionary<int, PatchAttempt> attempts, CancellationToken cancelled)
    {
        var deadline = store.Deadline();
        for (var round = 0; ; round++)
        {
            var request = create() with { Round = round };
            try
            {
                return await store.Send(request, deadline, cancelled).ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (refusal.Problem == "idempotency-mismatch" && round == 0 && attempts.Count > 0)
            {
                // The program may have made this call before its upgrade. The key is taken, so this request can only get that outcome.
                attempts.Values.ToList().ForEach(attempt => attempt.IsInReleasedForm = true);
                return await store.Send(create(), deadline, cancelled).ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (FindRefused(request, refusal, attempts) is { } attempt)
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

    private static PatchAttempt? FindRefused(Request request, ReplicaStoreException refusal, Dictionary<int, PatchAttempt> attempts)
    {
        var operation = request.Method == HttpMethod.Patch ? 0 : refusal.Operation;
        return refusal.Outcome == WriteOutcome.NotApplied && operation is { } number ? attempts.GetValueOrDefault(number) : null;
    }
}
