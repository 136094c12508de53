using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Replication;

namespace RestReplicas.Api.Http;

/// <summary>
/// Ensures that a refusal says "nothing happened" only if no earlier attempt can have written. Load balancers repeat writes without saying
/// so, and the client gets only the last response.
/// </summary>
public sealed class RepeatedWrites(INodeView node)
{
    /// <summary>The keys of the writes that are in progress on this node, by <c>Hash.Name</c>. The values are not used.</summary>
    private readonly ConcurrentDictionary<UInt128, bool> _underWay = new();

    /// <summary>
    /// Records an attempt until <see cref="End"/>. Returns false if no relay made the key, or an earlier attempt is in progress.
    /// </summary>
    public bool Begin(IdempotencyKey? key) => key is { Hash.IsRelays: true } && _underWay.TryAdd(key.Hash.Name, true);

    /// <summary>Ends an attempt once its write is applied. Until then, the write may still take effect.</summary>
    public async Task EndAfter(Position unapplied, IdempotencyKey key)
    {
        await node.WaitForApplied(unapplied.Index, TimeSpan.FromMinutes(1), CancellationToken.None);
        End(key);
    }

    public void End(IdempotencyKey key) => _underWay.TryRemove(key.Hash.Name, out _);

    /// <summary>Returns the refusal of an attempt, or <see cref="Problems.AskAgain"/> if an earlier attempt may have written.</summary>
    /// <param name="madeKey">Whether this node added the key. A load balancer that repeats writes would already have added one.</param>
    public Problem Judge(HttpRequest request, Problem refusal, bool madeKey = false)
    {
        var saysNothingHappened = refusal.Status
            is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable or StatusCodes.Status507InsufficientStorage;
        if (!saysNothingHappened || madeKey)
        {
            return refusal;
        }

        return IdempotencyKeyHeader.Identify(request) is { Hash.IsRelays: true } key && MayHaveWritten(key) ? Problems.AskAgain() : refusal;
    }

    /// <summary>Only a serving leader can rule this out: it has applied all entries that earlier leaders left in its log.</summary>
    private bool MayHaveWritten(IdempotencyKey key) => !node.Status.Leads || _underWay.ContainsKey(key.Hash.Name) || node.Knows(key);
}
