using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// Notifications of a store to its node. They are called on threads of the store, and must not block. <see cref="Failed"/>
/// is called at most once, and is the last one.
/// </summary>
public sealed record StoreCallbacks
{
    /// <summary>Interval between reported digests, in entries.</summary>
    public int DigestEvery { get; init; } = 1024;

    /// <summary>
    /// Called with each input for the replica: <see cref="Saved"/> after each sync, in order; <see cref="LogBounds"/> at the start, and
    /// whenever they change; <see cref="DiskSpace"/> and <see cref="OutOfSpace"/> whenever they change; <see cref="StateDamaged"/> at most
    /// once. After that, entries are still saved, but no longer applied.
    /// </summary>
    public required Action<Input> Report { get; init; }

    /// <summary>Called with the duration of each transaction that was synced.</summary>
    public Action<TimeSpan> SaveTook { get; init; } = _ => { };

    /// <summary>
    /// Called when readers can see the applied entries. The digests are those at each multiple of <see cref="DigestEvery"/>
    /// and at the last entry, oldest first.
    /// </summary>
    public required Action<IReadOnlyList<AppliedEntry>, IReadOnlyList<StateDigest>> Applied { get; init; }

    public required Action<Exception> Failed { get; init; }
}
