namespace RestReplicas.Model.LogCommands;

/// <param name="Id">The id of a document, or the name of an index.</param>
public abstract record Change(string Collection, string Id, Condition? Condition)
{
    /// <param name="Body">The bytes that the client sent, unchanged.</param>
    /// <param name="Expiry">Null if the document does not expire.</param>
    public sealed record Put(string Collection, string Id, Condition? Condition, ReadOnlyMemory<byte> Body, Expiry? Expiry = null)
        : Change(Collection, Id, Condition)
    {
        /// <summary>
        /// The number of the schema that the leader checked the body against; 0 for none. If the collection has another one when the change
        /// is applied, the command is stale.
        /// </summary>
        public long Schema { get; init; }

        /// <summary>
        /// Whether a restore brings back a document that has expired, so that its former versions can be read again. It needs
        /// <see cref="ClusterLevel.Lives"/>.
        /// </summary>
        public bool UndoesExpiry { get; init; }
    }

    /// <summary>Takes the place of a put whose document does not fit the schema. The command fails.</summary>
    /// <param name="Schema">The number of that schema, as in <see cref="Put.Schema"/>.</param>
    public sealed record Invalid(string Collection, string Id, Condition? Condition, long Schema, IReadOnlyList<Violation> Violations)
        : Change(Collection, Id, Condition);

    public sealed record Delete(string Collection, string Id, Condition? Condition) : Change(Collection, Id, Condition);

    /// <summary>Creates an index, or changes the paths of an existing one. It must be the only change of its command.</summary>
    /// <param name="Path">The paths, separated by commas.</param>
    public sealed record PutIndex(string Collection, string Name, string Path) : Change(Collection, Name, null);

    /// <summary>It must be the only change of its command.</summary>
    public sealed record DeleteIndex(string Collection, string Name) : Change(Collection, Name, null);

    /// <summary>
    /// Removes all documents of the collection, and its plain indexes unless <paramref name="KeepsIndexes"/>. The outcome contains the
    /// number of documents in place of an id. Must be the only change of its command.
    /// </summary>
    public sealed record DeleteAll(string Collection, bool KeepsIndexes) : Change(Collection, "", null);

    /// <summary>
    /// Removes the row of a document that has expired or whose collection was emptied; with an empty id, removes the marker of the emptied
    /// collection. Changes nothing if the document has a newer version when this is applied, or has not expired yet.
    /// </summary>
    public sealed record RemoveHidden(string Collection, string Id, Position Version) : Change(Collection, Id, null);

    /// <summary>Removes all former versions of a document. The document itself stays.</summary>
    public sealed record Forget(string Collection, string Id) : Change(Collection, Id, null);

    /// <summary>Adds an API key to the set of revoked keys. Its command has no changes of other kinds.</summary>
    /// <param name="Id">The key's SHA-256, in lower-case hexadecimal.</param>
    public sealed record RevokeKey(string Id) : Change("", Id, null);

    /// <summary>
    /// Advances the record of a bulk change, if it is where the step began. Otherwise the command is stale. It is the last change of its
    /// command, has no result in the outcome, and needs <see cref="ClusterLevel.BulkRecords"/>.
    /// </summary>
    /// <param name="From">The record's version when the step began; null to create the record.</param>
    /// <param name="Key">The key that leads to the record from now on; null if only cursors do.</param>
    /// <param name="To">The progress after the step, without the step's own position.</param>
    public sealed record AdvanceRecord(string Collection, BulkKind Kind, RecordVersion? From, KeyHash? Key, BulkProgress To)
        : Change(Collection, "", null);

    /// <summary>Changes nothing. The command fails if the condition does not match.</summary>
    /// <param name="Refusal">
    /// An error that the leader found in the version that the condition names: if the condition matches, the command
    /// fails with it. Null if there is none.
    /// </param>
    public sealed record Check(string Collection, string Id, Condition Condition, Refusal? Refusal = null)
        : Change(Collection, Id, Condition);
}

/// <summary>The time when a document expires.</summary>
/// <param name="Milliseconds">
/// Since 1970; if <paramref name="IsRelative"/>, since the timestamp of the entry that writes the document.
/// </param>
public readonly record struct Expiry(long Milliseconds, bool IsRelative)
{
    /// <summary>A request's wish to remove an expiry. <see cref="Resolve"/> keeps it out of the log.</summary>
    public static readonly Expiry Never = new(long.MaxValue, IsRelative: false);

    /// <summary>Returns the expiry of a new version.</summary>
    /// <param name="kept">The expiry if the request names none.</param>
    public static Expiry? Resolve(Expiry? requested, Expiry? kept = null) => requested == Never ? null : requested ?? kept;

    /// <summary>Returns the expiry at a time in Unix milliseconds; null if there is no time.</summary>
    public static Expiry? At(long? time) => time is { } milliseconds ? new Expiry(milliseconds, IsRelative: false) : null;

    public long From(long written) => IsRelative ? written + Milliseconds : Milliseconds;
}
