using RestReplicas.Api.Errors;
using RestReplicas.Documents;

namespace RestReplicas.Api.Limits;

/// <summary>
/// Limits the writes on this node, for all clients together and for each client: their number, the number of those with patches, and their
/// memory. A write counts until its response is sent, wherever it waits.
/// </summary>
public sealed class WriteBudget
{
    /// <summary>The maximum size of a small write, as most are. Larger writes leave an eighth of the memory to small ones.</summary>
    private const int SmallBytes = 64 * 1024;

    private readonly ClientName _clients;
    private readonly long _spare;
    private readonly PerClientLimit _bytes;
    private readonly PerClientLimit _places;
    private readonly PerClientLimit _patches;

    public WriteBudget(
        WriteOptions writes, ReplicationOptions replication, DocumentOptions documents, LimitOptions limits, ClientName clients)
    {
        // An eighth of the machine's memory at most, because each body exists several times for a moment: as it
        // arrived, as a command, and as garbage.
        var memory = Math.Max(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8, 2L * documents.MaxBatchBytes);
        var (setting, bytes) = replication.WriteQueueBytes < writes.BodyBytes
            ? ("Replication:WriteQueueBytes", replication.WriteQueueBytes)
            : ("Writes:BodyBytes", writes.BodyBytes);
        bytes = Math.Min(bytes, memory);
        _clients = clients;
        _spare = bytes / 8;
        _bytes = new(bytes, limits.ClientPercent, "writes", setting);
        _places = new(replication.WriteQueue, limits.ClientPercent, "writes", "Replication:WriteQueue");
        _patches = new(writes.WaitingPatches, limits.ClientPercent, "patches", "Writes:WaitingPatches");
    }

    public Claim Of(HttpContext context) => new(this, context);

    /// <summary>The share of one request, until its response is sent. Each method returns a problem if a limit is exceeded.</summary>
    public readonly record struct Claim(WriteBudget Budget, HttpContext Context)
    {
        /// <summary>Reserves this much memory, instead of what the request had reserved before.</summary>
        public Problem? Resize(int bytes) => Hold(Budget._bytes, bytes, bytes > SmallBytes ? Budget._spare : 0);

        /// <inheritdoc cref="MemoryReserver"/>
        public bool TryResize(int bytes) => Resize(bytes) is null;

        /// <summary>Counts the request as one write, however often this is called.</summary>
        public Problem? Enter(bool hasPatches) => Hold(Budget._places, 1) ?? (hasPatches ? Hold(Budget._patches, 1) : null);

        private Problem? Hold(PerClientLimit limit, int amount, long spare = 0) =>
            limit.Hold(Context, Budget._clients, amount, spare) is { } full
                ? Problems.Overloaded() with { Detail = $"{full.Detail} Nothing was queued." }
                : null;
    }
}
