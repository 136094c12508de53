namespace RestReplicas.Storage.Rows;

/// <param name="Version">The position of the entry that wrote the body.</param>
/// <param name="UpdatedAt">That entry's timestamp, Unix milliseconds.</param>
/// <param name="Body">The bytes that the client sent, unchanged.</param>
public sealed record StoredDocument(string Id, Position Version, long UpdatedAt, byte[] Body)
{
    /// <summary>When the document expires, in Unix milliseconds; null if never.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>Who wrote the version (<see cref="Command.Author"/>); null if that is unknown.</summary>
    public string? UpdatedBy { get; init; }

    /// <summary>The entry that replaced or removed a former version; null for a present document.</summary>
    public LogPoint? End { get; init; }

    /// <summary>Who deleted a former version; null if it was not deleted, or if that is unknown.</summary>
    public string? DeletedBy { get; init; }

    /// <summary>Whether the version created its document. False if it was written below <see cref="ClusterLevel.AllVersions"/>.</summary>
    public bool IsCreation { get; init; }

    public ListedDocument ToListed() => new(Id, Version, UpdatedAt, Body) { Author = Encoding.UTF8.GetBytes(UpdatedBy ?? "") };
}

/// <summary>The index of an entry, and its timestamp in Unix milliseconds.</summary>
public readonly record struct LogPoint(long Index, long Time);

/// <summary>The last change of a document by a client: its deletion, or the write of its last version.</summary>
/// <param name="Index">The index of that entry; null if an earlier level has stored only its time.</param>
/// <param name="Time">The timestamp of that entry, in Unix milliseconds.</param>
public readonly record struct LastChange(long? Index, long Time);

/// <summary>How a document ended that is gone.</summary>
/// <param name="HasExpired">False if it was deleted.</param>
public readonly record struct DocumentEnd(LastChange LastChange, bool HasExpired);
