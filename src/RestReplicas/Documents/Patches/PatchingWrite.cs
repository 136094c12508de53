namespace RestReplicas.Documents.Patches;

/// <summary>A write that patches documents which it names: one document, or some of a batch.</summary>
public abstract class PatchingWrite(DocumentPatcher patcher) : ComputedWrite
{
    protected DocumentPatcher Patcher => patcher;

    /// <summary>Computes small patches, as most are, on this thread. Others start again on a dedicated thread.</summary>
    public sealed override async ValueTask<Computation> Compute()
    {
        try
        {
            return Computation.Of(Compute(new PatchBudget(WorkThreads.QuickBytes)));
        }
        catch (PatchBudgetException)
        {
            return Computation.Of(await patcher.ComputeLarge(Compute));
        }
    }

    /// <exception cref="PatchBudgetException">The patches take more than this work.</exception>
    protected abstract IReadOnlyList<Change> Compute(PatchBudget work);
}
