using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Reads the steps of one attempt. While nobody else writes, it computes each step while the one before is being written. Such a step
/// requires the versions that it has read, like any other.
/// </summary>
/// <remarks>Without it, a patch of 20,000 among a million documents takes 16 % longer, on one node with two processors.</remarks>
internal sealed class StepPrefetcher(BulkChangeReader reader, BulkChange bulkChange) : IAsyncDisposable
{
    private StepBounds? _nextBounds;
    private Task<(BulkChangeStep? Step, WriteResult? Refusal)>? _next;

    public OwnEntries Written { get; } = new();

    /// <inheritdoc cref="BulkChangeReader.Read"/>
    public async ValueTask<(BulkChangeStep? Step, WriteResult? Refusal)> Read(ClientId client, StepBounds bounds)
    {
        var prefetched = bounds == _nextBounds ? _next : null;
        if (prefetched != _next)
        {
            Written.Reset(); // another write has made a step stale
        }

        await EndPrefetch();
        var read = await (prefetched ?? reader.Read(client, bulkChange, bounds).AsTask());
        if (Written.IsAlone && read.Step is { IsLast: false, AffectsLaterSteps: false } step && step.Size.Documents < bounds.MaxDocuments)
        {
            _nextBounds = bounds with { After = step.End, MaxDocuments = bounds.MaxDocuments - step.Size.Documents };
            _next = reader.Read(client, bulkChange, _nextBounds).AsTask();
        }

        return read;
    }

    public async ValueTask DisposeAsync() => await EndPrefetch();

    /// <summary>
    /// Waits for the prefetch to end. Steps share their search and their budget of work, so only one step is computed at a time.
    /// </summary>
    private async Task EndPrefetch()
    {
        await (_next ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _next = null;
    }
}
