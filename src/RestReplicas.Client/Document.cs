namespace RestReplicas.Client;

/// <summary>A document as it is stored.</summary>
/// <param name="Id">The document's id in its collection.</param>
/// <param name="Value">The document's content.</param>
/// <param name="Version">Changes with each write. Pass it as <c>ifVersion</c> to write only if the document has not changed since.</param>
public sealed record Document<T>(string Id, T Value, string Version)
{
    /// <summary>
    /// The time when the document expires; null if never. Set for documents that were read, not for those that a write returns.
    /// </summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The time when the document was written, by the cluster's clock. Set for documents of a list.</summary>
    public DateTimeOffset? UpdatedAt { get; init; }

    /// <summary>The time when this version was replaced or deleted; null for the current one. Set only by <c>VersionsAsync</c>.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>
    /// The author of this version: the name of the API key, then a slash and the actor, as in <c>shop/ann</c>. Null if the write had
    /// neither. Set for documents that were read, not for those that a write returns.
    /// </summary>
    public string? UpdatedBy { get; init; }

    /// <summary>The author of the deletion, in the form of <see cref="UpdatedBy"/>. Set only by <c>VersionsAsync</c>.</summary>
    public string? DeletedBy { get; init; }

    /// <summary>Compares all but the authors, so that a document that was read is equal to the one that its write has returned.</summary>
    /// <param name="other">Another document.</param>
    public bool Equals(Document<T>? other) => other is not null && Compared.Equals(other.Compared);

    /// <inheritdoc/>
    public override int GetHashCode() => Compared.GetHashCode();

    private (string, T, string, DateTimeOffset?, DateTimeOffset?, DateTimeOffset?) Compared =>
        (Id, Value, Version, ExpiresAt, UpdatedAt, Until);
}
