namespace RestReplicas.Documents.Patches;

/// <summary>A write that patches documents which it names: one document, or some of a batch.</summary>
public abstract class PatchingWrite(DocumentPatcher patcher) : ComputedWrite
{
    private IReadOnlyDictionary<DocumentName, ReadOnlyMemory<byte>?>? _logged;

    protected DocumentPatcher Patcher => patcher;

    public sealed override ValueTask<Computation> Compute() => ComputeWith(Compute);

    /// <exception cref="PatchBudgetException">The patches take more than this work.</exception>
    protected abstract IReadOnlyList<Change> Compute(PatchBudget work);

    /// <summary>Computes small patches, as most are, on this thread. Others start again on a dedicated thread.</summary>
    protected async ValueTask<Computation> ComputeWith(Func<PatchBudget, IReadOnlyList<Change>> compute)
    {
        try
        {
            return Computation.Of(compute(new PatchBudget(WorkThreads.QuickBytes)));
        }
        catch (PatchBudgetException)
        {
            return Computation.Of(await patcher.ComputeLarge(compute));
        }
    }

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
