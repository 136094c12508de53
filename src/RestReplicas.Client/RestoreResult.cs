using RestReplicas.Client.Json;

namespace RestReplicas.Client;

/// <summary>The result of <see cref="ReplicaCollection{T}.RestoreAsync"/>.</summary>
/// <param name="Restored">The number of restored documents.</param>
/// <param name="Skipped">The number of documents that stay as they are, although they may differ from their earlier content.</param>
public sealed record RestoreResult(long Restored, long Skipped)
{
    private const int MaxNamed = 100;

    /// <summary>
    /// Whether documents were left out that the call should have restored. Without <see cref="ReplicaCollection{T}.AllowIncomplete"/>, the
    /// call then throws an <see cref="IncompleteRestoreException"/>.
    /// </summary>
    public bool IsIncomplete { get; init; }

    /// <summary>The first 100 skipped documents. <c>PreviewSkippedAsync</c> lists all.</summary>
    public IReadOnlyList<SkippedDocument> SkippedDocuments { get; init; } = [];

    /// <summary>The number of documents that an undo has deleted, because the undone request had created them.</summary>
    public long Deleted { get; init; }

    /// <summary>The number of documents that are still missing or unchanged, because they would break a unique index.</summary>
    public long Conflicts { get; init; }

    /// <summary>The first 100 of the documents that <see cref="Conflicts"/> counts.</summary>
    public IReadOnlyList<RestoreConflict> Conflicting { get; init; } = [];

    /// <summary>The number of documents that were restored although they do not fit the collection's schema.</summary>
    public long Invalid { get; init; }

    /// <inheritdoc cref="PatchResult.Request"/>
    public string? Request { get; init; }

    /// <summary>Compares the three outcomes. The other properties only describe them further.</summary>
    /// <param name="other">Another result.</param>
    public bool Equals(RestoreResult? other) =>
        other is not null && (Restored, Skipped, Conflicts) == (other.Restored, other.Skipped, other.Conflicts);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Restored, Skipped, Conflicts);

    /// <summary>Returns the result after one more request of the same restore.</summary>
    internal RestoreResult Add(RestoreResponse step) => new(Restored + step.Restored, Skipped + step.Skipped)
    {
        SkippedDocuments = [.. SkippedDocuments.Concat(step.SkippedDocuments ?? []).Take(MaxNamed)],
        IsIncomplete = IsIncomplete || step.Incomplete || step.MayBeIncomplete,
        Deleted = Deleted + step.Deleted,
        Conflicts = Conflicts + step.Conflicts,
        Conflicting = [.. Conflicting.Concat(step.Conflicting ?? []).Take(MaxNamed)],
        Invalid = Invalid + step.Invalid,
    };
}

/// <summary>A document that a restore or a patch by query leaves as it is.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Reason">A sentence for people. Its wording may change.</param>
public sealed record SkippedDocument(string Id, string Reason);

/// <summary>A document that was not restored, because it would break a unique index.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Index">The name of the unique index.</param>
/// <param name="Holder">The id of the document that has the value now; null if the restored one has too many values.</param>
public sealed record RestoreConflict(string Id, string Index, string? Holder);
