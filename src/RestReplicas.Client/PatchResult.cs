namespace RestReplicas.Client;

/// <summary>The result of a patch by query.</summary>
/// <param name="Patched">The number of changed documents.</param>
/// <param name="Unfit">
/// The number of matching documents that were not patched, because the patch does not fit them, or would break a constraint.
/// </param>
public sealed record PatchResult(long Patched, long Unfit)
{
    /// <summary>
    /// The name for <see cref="ReplicaCollection{T}.UndoAsync"/>. Null if nothing was changed.
    /// </summary>
    public string? Request { get; init; }

    /// <summary>Compares the two numbers.</summary>
    /// <param name="other">Another result.</param>
    public bool Equals(PatchResult? other) => other is not null && (Patched, Unfit) == (other.Patched, other.Unfit);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Patched, Unfit);
}
