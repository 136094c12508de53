using RestReplicas.Documents.Locks;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>A patch of one document.</summary>
public sealed class DocumentPatch(TargetedPatch patch, DocumentPatcher patcher) : PatchingWrite([patch], patcher)
{
    private Change.Put? _computed;

    public DocumentName Name => DocumentName.Of(patch.Target);

    public bool IsUpdate => patch.Patch is Patch.Update;

    /// <summary>Returns the document that was written at a position; null if an earlier request wrote it too long ago.</summary>
    public ReadOnlyMemory<byte>? WrittenDocument(Position at, bool isReplayed) =>
        isReplayed ? ReadWritten(Name, at)?.Body.AsMemory() : _computed?.Body;

    private protected override Computation Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work)
    {
        var computed = Patcher.Apply(patch, bases, work);
        _computed = computed.Changes is [Change.Put put] ? put : null;
        return computed;
    }
}
