using RestReplicas.Common.Tracing;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Replication.Pending;

/// <summary>A client's write, from the queue to its result.</summary>
internal sealed class PendingWrite(ReadOnlyMemory<byte> payload, Acks acks, TimeSpan deadline) : PendingRequest<WriteResult>(deadline)
{
    /// <summary>
    /// The time that a held write needs to commit. With less time left, the write is refused, so that its outcome is known.
    /// </summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(500);

    public ReadOnlyMemory<byte> Payload { get; private set; } = payload;

    /// <summary>
    /// The writes that this write depends on. Null unless the command was computed from an earlier write, and is not proposed yet.
    /// </summary>
    public WriteBasis? Basis { get; set; }

    /// <summary>The changes in the payload.</summary>
    public IReadOnlyList<Change> Changes { get; init; } = [];

    public WriteWeight Weight => WriteWeight.Of(Changes, Payload.Length);

    /// <summary>Whether the write waits for the disks (<see cref="WriteQueue"/>).</summary>
    public bool IsHeld { get; set; }

    /// <summary>The time when the write began to wait for the disks; null if it never has.</summary>
    public TimeSpan? HeldSince { get; set; }

    public bool WasHeld => HeldSince is not null;

    /// <summary>Canceled when the API key of the write is revoked.</summary>
    public CancellationToken Revoked { get; init; }

    /// <summary>The required acknowledgements. <see cref="ConstraintTracker"/> may raise them before the write is proposed.</summary>
    public Acks Acks { get; set; } = acks;

    /// <summary>Disposed on the loop if the write is applied, but its answer still waits for disks. The caller disposes it too.</summary>
    public IDisposable? UntilApplied { get; init; }

    /// <summary>The write's trace; null if its request is not traced.</summary>
    public WriteTrace? Trace { get; } = WriteTrace.Begin();

    /// <summary>The write's position; null until the write is in the log.</summary>
    public Position? Position { get; set; }

    /// <summary>The write's outcome; null until the write is applied.</summary>
    public Outcome? Outcome { get; set; }

    /// <summary>
    /// Whether the write must no longer be proposed. A revocation overtakes held writes, so those of the revoked key expire.
    /// </summary>
    public bool HasExpired(TimeSpan now) => now >= Deadline || (IsHeld && (Revoked.IsCancellationRequested || IsTooLate(now)));

    /// <summary>
    /// Encodes the writes of a batch that have a <see cref="Basis"/>. Returns whether there are any: the batch must then be appended at
    /// that position, or not at all.
    /// </summary>
    public static bool ResolveBases(List<PendingWrite> batch, Position first)
    {
        var hasBases = false;
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch[i].Basis is { } basis)
            {
                batch[i].Payload = basis.EncodeIn(batch, i, first);
                batch[i].Basis = null; // otherwise the last write would keep all earlier ones in memory
                hasBases = true;
            }
        }

        return hasBases;
    }

    /// <summary>Whether too little time is left to commit. A write with a short timeout may wait for half of that timeout.</summary>
    private bool IsTooLate(TimeSpan now) => Deadline - now < CommitTime && Deadline - now < now - HeldSince;
}
