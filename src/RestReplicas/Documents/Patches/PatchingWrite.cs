using System.Collections.ObjectModel;
using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.Patches;

/// <summary>A write that patches documents which it names: one document, or some of a batch.</summary>
public abstract class PatchingWrite(DocumentPatcher patcher) : ComputedWrite
{
    private IReadOnlyDictionary<DocumentName, ReadOnlyMemory<byte>?>? _logged;

    protected DocumentPatcher Patcher => patcher;

    /// <summary>The changes of the patches, without their bodies.</summary>
    internal abstract IReadOnlyList<Change.Put> Patches { get; }

    public sealed override ValueTask<Computation> Compute(ClientId client, Deadline deadline) =>
        ComputeAfter(client, deadline, ReadOnlyDictionary<DocumentName, QueuedPut>.Empty);

    /// <summary>Computes the changes from the documents as queued puts will leave them, and the others as they are now.</summary>
    /// <exception cref="WorkBudgetException">The patches take too much work.</exception>
    internal ValueTask<Computation> ComputeAfter(ClientId client, Deadline deadline, IReadOnlyDictionary<DocumentName, QueuedPut> bases) =>
        patcher.Compute(client, deadline, work => Compute(bases, work));

    /// <exception cref="WorkBudgetException">The patches take more than this work.</exception>
    private protected abstract IReadOnlyList<Change> Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work);

    /// <summary>
    /// Returns a document as the first request with this idempotency key wrote it; null if neither the state nor the log has that version.
    /// A client that repeats an increment needs its own number, although others have counted on.
    /// </summary>
    protected ReadOnlyMemory<byte>? ReadReplayed(DocumentName name, Position at)
    {
        if (patcher.Read(name, at) is { } unchanged)
        {
            return unchanged;
        }

        _logged ??= patcher.ReadLogged(at);
        return _logged.GetValueOrDefault(name);
    }
}
