namespace RestReplicas.Client;

/// <summary>The result of a patch by query.</summary>
/// <param name="Patched">The number of changed documents.</param>
/// <param name="Unfit">
/// The number of matching documents that were not patched, because the patch does not fit them, or would break a constraint.
/// </param>
public sealed record PatchResult(long Patched, long Unfit);
