using RestReplicas.Replication.Status;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// The disks that must have a write before its client gets the result (PROTOCOL.md, Replicating). This does not change the durability: a
/// committed write is never lost.
/// </summary>
public enum Acks
{
    Leader,
    Majority,
    All,
}

/// <summary>The outcome of a write, as far as it is known when the write is completed.</summary>
public abstract record WriteResult
{
    /// <summary>Returns the success of a request that needed no entry.</summary>
    public static Applied NothingWritten(Position applied) => new(applied, new Outcome.Done([], []), Acks: 0, Voters: 0);

    /// <summary>Committed by a majority and applied here; with <c>acks=all</c>, also on the disk of every voter.</summary>
    /// <param name="Acks">The number of voters that are known to have the write on disk.</param>
    public sealed record Applied(Position Position, Outcome Outcome, int Acks, int Voters) : WriteResult;

    /// <summary>With <c>acks=leader</c>: on the leader's disk, and perhaps not committed yet.</summary>
    public sealed record Accepted(Position Position, int Acks, int Voters) : WriteResult;

    /// <summary>With <c>acks=all</c>: committed, but not known to be on all disks at the timeout, or when leadership ended.</summary>
    public sealed record AcksIncomplete(Position Position, Outcome Outcome, int Acks, int Voters) : WriteResult;

    /// <summary>This attempt certainly wrote nothing. The layers above add reasons of their own.</summary>
    public abstract record Refused : WriteResult;

    /// <summary>Nothing was written. <see cref="NodeStatus"/> shows the leader, if there is one.</summary>
    public sealed record NotLeader : Refused;

    /// <summary>The timeout passed before this leader could propose the write. Nothing was written.</summary>
    public sealed record TooSlow : Refused
    {
        /// <summary>Whether the write has waited because the disks had no budget for it.</summary>
        public bool WasHeld { get; init; }
    }

    /// <summary>The entry of the write is too large to be sent to followers. Nothing was queued.</summary>
    /// <param name="Most">The maximum size of an entry, in bytes (<see cref="Configuration.ReplicationOptions.MaxEntryBytes"/>).</param>
    public sealed record TooLarge(int Bytes, int Most) : Refused;

    /// <summary>No majority of the voters answers and has free space. Nothing was written. Deletes are still accepted.</summary>
    public sealed record StorageFull : Refused;

    /// <summary>The database of the sole voter was deleted. Nothing was queued.</summary>
    public sealed record FileLost : Refused;

    /// <summary>The write had no effect: another leader's entries replaced it in the log.</summary>
    public sealed record Lost(Position Position) : Refused;

    /// <summary>
    /// The outcome is not known, usually after a timeout. If the write's position is known, the outcome can be looked up with it.
    /// </summary>
    public sealed record Unknown(Position? Position) : WriteResult
    {
        /// <summary>Whether the reason is that this node has no space to save or apply the write.</summary>
        public bool IsDiskFull { get; init; }
    }
}
