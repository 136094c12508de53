namespace RestReplicas.Client.Patches;

/// <summary>A typed patch or update in a batch. Its JSON is written again for each request, because a refusal may change it.</summary>
/// <param name="Operation">The number of its operation in the batch.</param>
/// <param name="Offset">Its place in the JSON of the other operations.</param>
/// <param name="Begin">Creates the attempt for one execution of the batch.</param>
internal sealed record BatchedPatch(int Operation, int Offset, string Collection, Func<IAttempt> Begin);
