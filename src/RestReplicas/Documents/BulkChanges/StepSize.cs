namespace RestReplicas.Documents.BulkChanges;

/// <summary>The cost of applying changes, which decides how long they delay the writes behind them.</summary>
/// <param name="Bytes">For each document, the size of the new version or of the replaced one, whichever is larger.</param>
/// <param name="Taken">The number of values of unique indexes in the new versions.</param>
/// <param name="Released">The same for the versions that are replaced or deleted.</param>
internal readonly record struct StepSize(int Documents, long Bytes, int Taken, int Released)
{
    /// <summary>The limits of a step. Only one document, or one group that must be changed together, can exceed them.</summary>
    public static StepSize OfStep(DocumentOptions limits) =>
        new(Documents: 200, Math.Min(1 << 20, limits.MaxBatchBytes), Taken: 2500, Released: 2500);

    /// <summary>The limits of a client's batch, and so of such a group.</summary>
    public static StepSize OfBatch(DocumentOptions limits) =>
        new(limits.MaxBatchOperations, limits.MaxBatchBytes, UniqueDefinition.MaxValuesInEntry, UniqueDefinition.MaxFormerValuesInEntry);

    public StepSize Add(StepSize more) =>
        new(Documents + more.Documents, Bytes + more.Bytes, Taken + more.Taken, Released + more.Released);

    public bool Exceeds(StepSize limit) =>
        Documents > limit.Documents || Bytes > limit.Bytes || Taken > limit.Taken || Released > limit.Released;
}
