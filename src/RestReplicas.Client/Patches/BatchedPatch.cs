namespace RestReplicas.Client.Patches;

/// <summary>A typed patch in a batch. Its JSON is written again for each request, because its variants may change.</summary>
/// <param name="Operation">The number of its operation in the batch.</param>
/// <param name="Offset">Its place in the JSON of the other operations.</param>
internal sealed record BatchedPatch(
    int Operation, int Offset, string Collection, string Id, IReadOnlyList<PatchStep> Steps, string? IfVersion);
