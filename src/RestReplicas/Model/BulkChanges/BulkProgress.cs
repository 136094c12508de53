namespace RestReplicas.Model.BulkChanges;

/// <summary>How far a bulk change has come, since its first request.</summary>
/// <param name="Place">
/// Where the next step begins: the id after which its documents follow, with the guard's place until that has finished. Or the place of an
/// erasure's search.
/// </param>
public sealed record BulkProgress(ReadOnlyMemory<byte> Place, BulkCounts Counts, bool IsFinished)
{
    /// <summary>The first entry that changed documents, which names the request; null if there is none.</summary>
    public Position? FirstStep { get; init; }

    /// <summary>The last entry that changed documents; null if there is none.</summary>
    public Position? LastStep { get; init; }

    /// <summary>Returns the progress with the position of a step that has changed documents.</summary>
    public BulkProgress WithStepAt(Position step) => this with { FirstStep = FirstStep ?? step, LastStep = step };
}
