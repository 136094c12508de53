using RestReplicas.Client.Json;

namespace RestReplicas.Client;

/// <summary>The result of a patch by query.</summary>
/// <param name="Patched">The number of changed documents.</param>
/// <param name="Unfit">
/// The number of matching documents that were not patched, because the patch does not fit them, or would break a constraint.
/// </param>
public sealed record PatchResult(long Patched, long Unfit)
{
    private const int MaxNamed = 10;

    /// <summary>Up to ten of the documents that <see cref="Unfit"/> counts, with the reasons. A repeated call may name fewer.</summary>
    public IReadOnlyList<SkippedDocument> UnfitDocuments { get; init; } = [];

    /// <summary>
    /// The name for <see cref="ReplicaCollection{T}.UndoAsync"/>. Null if nothing was changed.
    /// </summary>
    public string? Request { get; init; }

    /// <summary>Compares the two numbers.</summary>
    /// <param name="other">Another result.</param>
    public bool Equals(PatchResult? other) => other is not null && (Patched, Unfit) == (other.Patched, other.Unfit);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Patched, Unfit);

    /// <summary>Returns the result after one more request of the same patch.</summary>
    internal PatchResult Add(PatchResponse step) => new(Patched + step.Patched, Unfit + step.Unfit)
    {
        UnfitDocuments = [.. UnfitDocuments.Concat(step.UnfitDocuments ?? []).Take(MaxNamed)],
    };
}
