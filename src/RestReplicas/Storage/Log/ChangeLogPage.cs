namespace RestReplicas.Storage.Log;

/// <summary>The changes after a position, as found in this node's log. A closed set.</summary>
/// <param name="Applied">The applied position at the time of the read.</param>
public abstract record ChangeLogPage(Position Applied)
{
    /// <param name="Changes">In order, without entries that changed nothing.</param>
    /// <param name="Through">The last entry that was read; the requested position if there are no later entries.</param>
    public sealed record Held(Position Applied, IReadOnlyList<ChangeSet> Changes, Position Through) : ChangeLogPage(Applied);

    /// <summary>The entries after the position were trimmed.</summary>
    /// <param name="Oldest">The oldest position whose later changes are all still in the log.</param>
    public sealed record Gone(Position Applied, Position Oldest) : ChangeLogPage(Applied);

    /// <summary>The position is not in this log, and never will be: its term contradicts the applied entries.</summary>
    public sealed record Foreign(Position Applied) : ChangeLogPage(Applied);

    /// <summary>The position is above the applied index.</summary>
    public sealed record Ahead(Position Applied) : ChangeLogPage(Applied);
}

/// <summary>The changes made by one entry.</summary>
/// <param name="UpdatedAt">The entry's timestamp, Unix milliseconds.</param>
/// <param name="Changes">At least one.</param>
public sealed record ChangeSet(Position At, long UpdatedAt, IReadOnlyList<CommittedChange> Changes)
{
    /// <summary>Who made the changes (<see cref="Command.Author"/>); null if that is unknown.</summary>
    public string? Author { get; init; }

    /// <summary>Approximate size in memory, in bytes.</summary>
    public long Bytes => 128 + Changes.Sum(change => 160L + change.Body.Length + (change.Previous?.Length ?? 0));

    /// <summary>The collection that the entry emptied; null if it made other changes.</summary>
    public string? Emptied => Changes is [{ Id: "", Collection: var collection }] ? collection : null;
}

/// <param name="Id">
/// Empty if the collection was emptied. Later changes then report its documents as deleted, when their rows are removed.
/// </param>
/// <param name="Result">Created, replaced or deleted.</param>
/// <param name="Body">The bytes that the client sent; empty if the document was deleted.</param>
/// <param name="ExpiresAt">When the document expires, in Unix milliseconds; null if never.</param>
public sealed record CommittedChange(string Collection, string Id, ChangeResult Result, ReadOnlyMemory<byte> Body, long? ExpiresAt)
{
    /// <summary>Whether the version that was written or deleted is forgotten. The change then has no body and no author.</summary>
    public bool IsErased { get; init; }

    /// <summary>The content before the change; null unless a reader has asked for it, and the history has it.</summary>
    public byte[]? Previous { get; init; }

    /// <summary>Whether a reader has asked for <see cref="Previous"/> of a replacement or a deletion, and it is not available.</summary>
    public bool IsPreviousUnknown { get; init; }

    /// <summary>The result of a reader's filter on content; null if the reader has none.</summary>
    public FilterMatch? Matched { get; init; }
}
