using RestReplicas.Common.Tracing;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Replication.Pending;

/// <summary>A client's write, from the queue to its result.</summary>
internal sealed class PendingWrite(ReadOnlyMemory<byte> payload, Acks acks, TimeSpan deadline) : PendingRequest<WriteResult>(deadline)
{
    /// <summary>A held write needs this time to be committed. With less, its outcome would be unknown, and not a refusal.</summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(500);

    public ReadOnlyMemory<byte> Payload { get; private set; } = payload;

    /// <summary>Null unless the command was computed from an earlier write, and is not proposed yet.</summary>
    public WriteBasis? Basis { get; set; }

    /// <summary>The changes in the payload.</summary>
    public IReadOnlyList<Change> Changes { get; init; } = [];

    public WriteWeight Weight => WriteWeight.Of(Changes, Payload.Length);

    /// <summary>Whether it waits for the disks (<see cref="WriteQueue"/>).</summary>
    public bool IsHeld { get; set; }

    /// <summary>The time when it began to wait for the disks; null if it never has.</summary>
    public TimeSpan? HeldSince { get; set; }

    public bool WasHeld => HeldSince is not null;

    /// <summary>Canceled when the API key of the write is revoked.</summary>
    public CancellationToken Revoked { get; init; }

    /// <summary><see cref="ConstraintTracker"/> may raise it before the write is proposed.</summary>
    public Acks Acks { get; set; } = acks;

    /// <summary>Disposed on the loop if the write is applied, but its answer still waits for disks. The caller disposes it too.</summary>
    public IDisposable? UntilApplied { get; init; }

    /// <summary>Null if its request is not traced.</summary>
    public WriteTrace? Trace { get; } = WriteTrace.Begin();

    /// <summary>Null until the write is in the log.</summary>
    public Position? Position { get; set; }

    /// <summary>Null until the write is applied.</summary>
    public Outcome? Outcome { get; set; }

    /// <summary>Whether it must not be proposed any more. A revocation passes held writes, which must not follow it.</summary>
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

    /// <summary>A write with a short timeout may wait for half of it.</summary>
    private bool IsTooLate(TimeSpan now) => Deadline - now < CommitTime && Deadline - now < now - HeldSince;
}
