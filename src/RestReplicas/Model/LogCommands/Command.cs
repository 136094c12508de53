namespace RestReplicas.Model.LogCommands;

/// <summary>
/// The changes of one log entry: a client's request, or the removal of hidden documents by the leader. Ids and bodies are already computed,
/// so the outcome depends only on the entry and the state before it.
/// </summary>
/// <param name="Key">Null if the request has no Idempotency-Key.</param>
/// <param name="Changes">At least one, and at most one per document. All are applied, or none.</param>
public sealed record Command(IdempotencyKey? Key, IReadOnlyList<Change> Changes)
{
    /// <summary>The length of an author is stored in one byte.</summary>
    public const int MaxAuthorBytes = byte.MaxValue;

    /// <summary>The number of API keys that one command or one request revokes.</summary>
    public const int MaxRevocations = 1000;

    /// <summary>
    /// The author of the changes, in UTF-8: the name of an API key, and perhaps <c>/</c> and a user. Empty if that is unknown.
    /// </summary>
    public ReadOnlyMemory<byte> Author { get; init; }

    public CommandKind Kind { get; init; }

    /// <summary>For a later step of a bulk change, the position of its request's first step; otherwise null.</summary>
    public Position? FirstStep { get; init; }

    /// <summary>Returns the commands that revoke API keys, given their different hashes.</summary>
    public static IEnumerable<Command> Revoking(IEnumerable<string> hashes) =>
        hashes.Select(hash => new Change.RevokeKey(hash)).Chunk(MaxRevocations).Select(changes => new Command(Key: null, changes));
}

/// <summary>
/// Marks the commands that change many documents, so that the state before them is a restore point. The numbers are stored.
/// </summary>
public enum CommandKind : byte
{
    Plain = 0,

    /// <summary>A client's batch.</summary>
    Batch = 1,

    /// <summary>A step of a bulk change, or the emptying of a collection.</summary>
    BulkChange = 2,
}
