using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.History;

namespace RestReplicas.Documents;

/// <summary>A write whose changes are computed from committed documents, and computed again if one of those changes meanwhile.</summary>
public abstract class ComputedWrite
{
    /// <summary>The documents to lock, in an order that all writes use.</summary>
    public abstract IReadOnlyList<DocumentName> Locks { get; }

    /// <summary>Whether puts and deletions wait for the locks, too. Otherwise only computed writes do.</summary>
    public virtual bool DelaysPlainWrites => false;

    /// <summary>Called after a stale try. Returns true if <see cref="Locks"/> has more documents now.</summary>
    public virtual bool TryAddLocks() => false;

    /// <summary>Computes the changes from the documents as they are now.</summary>
    /// <exception cref="DamagedStateException">A stored row is damaged.</exception>
    /// <exception cref="WorkBudgetException">The patches take too much work.</exception>
    /// <exception cref="HistoryGoneException">The restore point to read is no longer stored.</exception>
    public abstract ValueTask<Computation> Compute(ClientId client, Deadline deadline);
}

/// <summary>The changes to propose, or the result of a write that has nothing to propose.</summary>
public readonly record struct Computation(IReadOnlyList<Change> Changes, WriteResult? Result)
{
    public static Computation Of(IReadOnlyList<Change> changes) => new(changes, Result: null);

    public static Computation Of(WriteResult result) => new(Changes: [], result);
}

/// <summary>
/// Reserves memory for a request's new documents, instead of what it had reserved before. Returns false if there is none.
/// </summary>
public delegate bool MemoryReserver(int bytes);
