using RestReplicas.Storage.Sqlite;
using SQLitePCL;
using static SQLitePCL.raw;

namespace RestReplicas.Storage;

/// <summary>The state differs from what was applied (PROTOCOL.md, Damage). The message gives the evidence.</summary>
public sealed class DamagedStateException(StateDamaged damage, Exception? cause = null) : Exception(damage.Why, cause)
{
    public DamagedStateException(string message)
        : this(new StateDamaged(message))
    {
    }

    public StateDamaged Damage => damage;
}

/// <summary>The data on the disk is damaged, so no node can start from it. A new disk can replace it (PROTOCOL.md, Damage).</summary>
public sealed class DamagedDiskException(string sentence, Exception? cause = null) : StartupException(sentence, cause);

/// <summary>A log entry does not match its checksum. A committed one can be repaired from another node (PROTOCOL.md, Damage).</summary>
public sealed class DamagedEntryException(Position position)
    : IOException($"The log entry at {position} is damaged: it does not match its checksum.")
{
    public long Index => position.Index;
}

/// <summary>The content of an index does not match the documents, which are intact, because they match their hashes.</summary>
internal sealed class DamagedIndexException(long number) : Exception($"Index number {number} does not match the documents.")
{
    public long Number => number;
}

/// <summary>A former version of a document does not match its hash. The documents are intact.</summary>
/// <param name="through">The index of the entry that replaced or deleted the version.</param>
internal sealed class DamagedVersionException(string collection, long through)
    : Exception($"A former version in '{collection}' does not match its hash.")
{
    public long Through => through;
}

/// <summary>Decides which exceptions show that the state is damaged.</summary>
internal static class DamageEvidence
{
    /// <summary>Describes the damage in one sentence. Null if the exception does not show that the state is damaged.</summary>
    public static StateDamaged? Evidence(Exception e) => e switch
    {
        DamagedStateException damaged => damaged.Damage,
        ReadFailureException => new($"The file cannot be read: {e.Message}") { IsPermanent = false },
        SqliteException { SqliteErrorCode: SQLITE_CORRUPT or SQLITE_NOTADB } => new($"The file is damaged: {e.Message}"),
        _ => null,
    };

    /// <summary>
    /// The reason why a node cannot start. The node can replace the disk only after a <see cref="DamagedDiskException"/>.
    /// </summary>
    /// <param name="connection">The connection that failed, still open; null if it could not be opened.</param>
    public static StartupException Refusal(string file, Exception cause, sqlite3? connection)
    {
        if (ReadFailureException.ReadErrorOf(cause, connection) is { } readError)
        {
            return ReadFailureException.Refusal(file, readError, cause);
        }

        var isStorageError = cause is SqliteException or (IOException and not DamagedEntryException);
        if (isStorageError && Evidence(cause) is null)
        {
            return new StartupException($"'{file}' cannot be used: {cause.Message}", cause);
        }

        return new DamagedDiskException($"'{file}' is damaged: {cause.Message}", cause);
    }

    public static DamagedStateException Document(string collection, string id) =>
        new($"The document {collection}/{id} does not match its hash.");

    public static DamagedStateException Key(long index) =>
        new($"The idempotency record of the entry at index {index} does not match its hash.");
}
