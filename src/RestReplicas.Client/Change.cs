namespace RestReplicas.Client;

/// <summary>The kind of a document's change.</summary>
public enum ChangeKind
{
    /// <summary>The document is new.</summary>
    Created,

    /// <summary>The document has new content.</summary>
    Replaced,

    /// <summary>The document was deleted, or has expired.</summary>
    Deleted,
}

/// <summary>A change of a document.</summary>
/// <param name="Collection">The document's collection.</param>
/// <param name="Id">The document's id.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Value">The new content; the default of its type if the document was deleted.</param>
/// <param name="Version">The document's version after the change.</param>
/// <param name="UpdatedAt">The time when the change was made, by the cluster's clock.</param>
/// <param name="Position">
/// Pass it to <see cref="ReplicaCollection{T}.ChangesAsync"/> to continue after this change, and store it only when the change is
/// processed. After a stop in the middle of a batch, the whole batch is returned again.
/// </param>
public sealed record Change<T>(
    string Collection, string Id, ChangeKind Kind, T? Value, string Version, DateTimeOffset UpdatedAt, string Position)
{
    /// <summary>The time when the new content expires; null if never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The author of the new content, as in <see cref="Document{T}.UpdatedBy"/>; null for a deletion.</summary>
    public string? UpdatedBy { get; init; }

    /// <summary>The author of the deletion, in the same form; null for other changes, and if the document has expired.</summary>
    public string? DeletedBy { get; init; }

    /// <summary>
    /// The content before a replacement or a deletion, from <see cref="ReplicaCollection{T}.ChangesWithPreviousAsync"/>. It is the default
    /// of its type for a creation, for other calls, and if <see cref="IsPreviousUnknown"/>.
    /// </summary>
    public T? Previous { get; init; }

    /// <summary>
    /// Whether <see cref="Previous"/> was asked for and is not available: the history lacks it, it is erased or has expired, or the type
    /// cannot read it.
    /// </summary>
    public bool IsPreviousUnknown { get; init; }

    /// <summary>Whether the document matched before and after the change; null unless a query is followed.</summary>
    public FilterMatch? Matched { get; init; }

    /// <summary>Compares the parameters of the constructor, which identify the change.</summary>
    /// <param name="other">Another change.</param>
    public bool Equals(Change<T>? other) => other is not null && Compared.Equals(other.Compared);

    /// <inheritdoc/>
    public override int GetHashCode() => Compared.GetHashCode();

    private (string, string, ChangeKind, T?, string, DateTimeOffset, string) Compared =>
        (Collection, Id, Kind, Value, Version, UpdatedAt, Position);
}
