using RestReplicas.Client.Reading;

namespace RestReplicas.Client;

/// <summary>
/// A stored document cannot be converted to this program's type. To skip such documents, set
/// <see cref="ReplicaStoreOptions.OnUnreadable"/>; a feed of changes can also continue from <see cref="Position"/>.
/// </summary>
public sealed class UnreadableDocumentException : JsonException
{
    internal UnreadableDocumentException(string collection, string id, string version, string? position, Exception cause)
        : base(
            Describe(collection, id, version, position, cause),
            (cause as JsonException)?.Path,
            (cause as JsonException)?.LineNumber,
            (cause as JsonException)?.BytePositionInLine,
            RefusedValueException.Unwrap(cause))
    {
        Collection = collection;
        Id = id;
        Version = version;
        Position = position;
    }

    private UnreadableDocumentException(string message, UnreadableDocumentException original)
        : base(message, original.Path, original.LineNumber, original.BytePositionInLine, original.InnerException)
    {
        Collection = original.Collection;
        Id = original.Id;
        Version = original.Version;
    }

    /// <summary>The document's collection.</summary>
    public string Collection { get; }

    /// <summary>The document's id.</summary>
    public string Id { get; }

    /// <summary>The version that does not fit.</summary>
    public string Version { get; }

    /// <summary>
    /// For a change, the position from which <see cref="ReplicaCollection{T}.ChangesAsync"/> continues after it; otherwise null. If several
    /// documents of one batch cannot be converted, this exception is for the first one, and all others of the batch have been returned.
    /// </summary>
    public string? Position { get; }

    internal UnreadableDocumentException AfterUpdate() => new($"The update was applied, so do not repeat it. {Message}", this);

    private static string Describe(string collection, string id, string version, string? position, Exception cause)
    {
        var changed = position is null ? "" : $", changed at {position},";
        return $"The document '{id}' in '{collection}', version {version}{changed} does not fit its type: {cause.Message}";
    }
}
