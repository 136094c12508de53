using RestReplicas.Documents.Locks;
using RestReplicas.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>A patch of one document.</summary>
/// <param name="put">The change without its body, which the patch computes.</param>
public sealed class DocumentPatch(Change.Put put, Patch patch, DocumentPatcher patcher) : PatchingWrite(patcher)
{
    private Change? _computed;

    public DocumentName Name => new(put.Collection, put.Id);

    public override IReadOnlyList<DocumentName> Locks => [Name];

    internal override IReadOnlyList<Change.Put> Patches => [put];

    /// <summary>Returns the document that was written at a position; null if an earlier request wrote it too long ago.</summary>
    public ReadOnlyMemory<byte>? WrittenDocument(Position at, bool isReplayed) =>
        isReplayed ? ReadReplayed(Name, at) : (_computed as Change.Put)?.Body;

    private protected override IReadOnlyList<Change> Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work)
    {
        _computed = Patcher.Apply(put, patch, bases, work);
        return [_computed];
    }
}
