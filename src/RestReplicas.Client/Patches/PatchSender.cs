using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Patches;

/// <summary>Sends a write with typed patches or updates, and adapts and repeats it until they fit the documents.</summary>
internal static class PatchSender
{
    /// <param name="create">Creates the request with the variants that are chosen now.</param>
    /// <param name="attempts">By the number of their operation in a batch; the patch of a single document has 0.</param>
    public static async Task<Response> Send(
        ReplicaStore store, Func<Request> create, Dictionary<int, IAttempt> attempts, CancellationToken cancelled)
    {
        var deadline = store.Deadline();
        for (var round = 0; ; round++)
        {
            var request = create() with { Round = round };
            try
            {
                return await store.Send(request, deadline, cancelled).ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (FindRefused(request, refusal, attempts) is { } attempt)
            {
                if (await Adapt(attempt, refusal, cancelled).ConfigureAwait(false) is { } final)
                {
                    throw final;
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

    /// <summary>The requests that convert a document have keys and outcomes of their own, which are not those of the call.</summary>
    private static async Task<ReplicaStoreException?> Adapt(IAttempt attempt, ReplicaStoreException refusal, CancellationToken cancelled)
    {
        try
        {
            return await attempt.Adapt(refusal, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException failure)
        {
            var message = $"The update was not applied, because its document could not be checked or converted. {failure.Message}";
            return new(message, WriteOutcome.NotApplied, failure)
            {
                StatusCode = failure.StatusCode,
                Problem = failure.Problem,
                IdempotencyKey = refusal.IdempotencyKey,
            };
        }
    }

    private static IAttempt? FindRefused(Request request, ReplicaStoreException refusal, Dictionary<int, IAttempt> attempts)
    {
        var operation = request.Path == ReplicaBatch.Path ? refusal.Operation : 0;
        return refusal.Outcome == WriteOutcome.NotApplied && operation is { } number ? attempts.GetValueOrDefault(number) : null;
    }
}
