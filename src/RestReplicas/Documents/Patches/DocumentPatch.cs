namespace RestReplicas.Documents.Patches;

/// <summary>A patch of one document.</summary>
/// <param name="put">The change without its body, which the patch computes.</param>
public sealed class DocumentPatch(Change.Put put, Patch patch, DocumentPatcher patcher) : PatchingWrite(patcher)
{
    private Change? _computed;

    public DocumentName Name => new(put.Collection, put.Id);

    public override IReadOnlyList<DocumentName> Locks => [Name];

    /// <summary>Returns the document that was written at a position; null if an earlier request wrote it, and it has changed.</summary>
    public ReadOnlyMemory<byte>? WrittenDocument(Position at, bool isReplayed) =>
        isReplayed ? Patcher.Read(Name, at) : (_computed as Change.Put)?.Body;

    protected override IReadOnlyList<Change> Compute(PatchBudget work)
    {
        _computed = Patcher.Apply(put, patch, work);
        return [_computed];
    }
}
