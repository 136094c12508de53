using RestReplicas.Documents.Locks;
using RestReplicas.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.Patches;

/// <summary>A write that patches documents which it names: one document, or some of a batch.</summary>
public abstract class PatchingWrite(DocumentPatcher patcher) : ComputedWrite
{
    private IReadOnlyDictionary<DocumentName, ReadOnlyMemory<byte>?>? _logged;

    protected DocumentPatcher Patcher => patcher;

    public sealed override ValueTask<Computation> Compute(ClientId client) => patcher.Compute(client, Compute);

    /// <exception cref="WorkBudgetException">The patches take more than this work.</exception>
    protected abstract IReadOnlyList<Change> Compute(WorkBudget work);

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
