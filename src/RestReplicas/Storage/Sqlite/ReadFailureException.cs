using SQLitePCL;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// Data could not be read. It may be intact, although SQLite reports such failures as damage: its unixRead turns EIO, ENXIO and ERANGE into
/// SQLITE_IOERR_CORRUPTFS, and its virtual machine turns that into SQLITE_CORRUPT. The original error can still be read from the open file.
/// This exception keeps SQLite's code, so that a running node treats the failure as damage: it must not serve data that it cannot read.
/// </summary>
internal sealed class ReadFailureException(string message, SqliteException cause)
    : SqliteException(message, cause.SqliteErrorCode, cause.SqliteExtendedErrorCode)
{
    private const int ReadFailed = SQLITE_IOERR | (1 << 8);
    private const int FileSystemCorrupt = SQLITE_IOERR | (33 << 8);

    /// <summary>The system's message if a read failed. Null if the failure has another cause, such as damaged data.</summary>
    /// <param name="connection">The connection that failed, still open; null if it could not be opened.</param>
    public static string? ReadErrorOf(Exception failure, sqlite3? connection) => failure switch
    {
        ReadFailureException => failure.Message,
        SqliteException { SqliteErrorCode: SQLITE_IOERR, SqliteExtendedErrorCode: ReadFailed or FileSystemCorrupt } => failure.Message,
        SqliteException { SqliteErrorCode: SQLITE_IOERR } => null,
        _ => connection is null ? null : LastOf(connection),
    };

    /// <summary>Converts failed reads, and returns other failures unchanged. Must be called before the connection is closed.</summary>
    public static SqliteException Convert(SqliteException failure, sqlite3? connection)
    {
        var mayBeReadFailure = failure.SqliteErrorCode is SQLITE_CORRUPT or SQLITE_NOTADB or SQLITE_IOERR;
        if (mayBeReadFailure && ReadErrorOf(failure, connection) is { } readError)
        {
            return new ReadFailureException(readError, failure);
        }

        return failure;
    }

    /// <summary>Creates the exception for a node that cannot start. The data directory was not changed.</summary>
    public static StartupException Refusal(string file, string reason, Exception cause) => new(
        $"'{file}' cannot be read: {reason.TrimEnd('.')}. Nothing was changed, and the next start tries again; "
        + "if the error persists and other nodes have the data, empty or replace the data directory. "
        + "This node then gets the data from them.",
        cause);

    private static unsafe string? LastOf(sqlite3 connection)
    {
        var databaseError = NativeFile.LastError(NativeFile.DatabaseOf(connection));
        var walError = NativeFile.LastError(NativeFile.WalOf(connection));
        foreach (var error in (int[])[databaseError, walError])
        {
            if (SystemErrors.IsDamageForSqlite(error))
            {
                return Marshal.GetPInvokeErrorMessage(error);
            }
        }

        return null;
    }
}
