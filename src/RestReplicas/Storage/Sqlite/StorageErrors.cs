using SQLitePCL;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>Distinguishes a full disk from a failing one.</summary>
internal static class StorageErrors
{
    /// <summary>SQLITE_IOERR_SHMSIZE: the index of the WAL could not grow. On Windows it is a separate file.</summary>
    private const int IndexCannotGrow = SQLITE_IOERR | (19 << 8);

    private const int WriteFailed = SQLITE_IOERR | (3 << 8);

    public static bool IsFull(SqliteException e) => e.SqliteErrorCode == SQLITE_FULL || e.SqliteExtendedErrorCode == IndexCannotGrow;

    public static bool IsFull(IOException e) => SystemErrors.IsDiskFull(e.HResult);

    public static bool IsCausedByFullDisk(Exception e) => e.GetBaseException() is SqliteException cause && IsFull(cause);

    /// <summary>
    /// True for failed reads, writes and syncs. After a failed sync the kernel may have dropped data, and reports that only once.
    /// </summary>
    public static bool IsFailure(Exception e) => e switch
    {
        SqliteException failure => failure.SqliteErrorCode == SQLITE_IOERR && !IsFull(failure),
        IOException { InnerException: SqliteException beside } => IsFailure(beside),
        _ => false,
    };

    /// <summary>
    /// True if a copy could not be written. VACUUM INTO may report a full disk like any other write error (SQLITE_IOERR), so both count.
    /// On a full XFS, even creating the empty file fails.
    /// </summary>
    public static bool IsRefusedCopy(Exception e) =>
        e is SqliteException { SqliteErrorCode: SQLITE_FULL or SQLITE_IOERR } or FileWriteException
        || (e is IOException failure && IsFull(failure));

    /// <summary>Creates the exception for the last failure of a connection that was using its WAL.</summary>
    public static unsafe SqliteException Failure(sqlite3 connection, int result) =>
        Failure(connection, result, NativeFile.WalOf(connection));

    /// <summary>Creates the exception for a failed checkpoint, which writes to the database file.</summary>
    public static unsafe SqliteException CheckpointFailure(sqlite3 connection, int result) =>
        Failure(connection, result, NativeFile.DatabaseOf(connection));

    private static unsafe SqliteException Failure(sqlite3 connection, int result, NativeFile* written)
    {
        var message = sqlite3_errmsg(connection).utf8_to_string();
        var extendedCode = sqlite3_extended_errcode(connection);

        // SQLite reports an exceeded quota like any failed write, as on a damaged disk.
        if (extendedCode == WriteFailed && SystemErrors.IsQuotaExceeded(NativeFile.LastError(written)))
        {
            return new SqliteException("The disk quota is exceeded.", SQLITE_FULL);
        }

        var primaryCode = result & 0xFF;
        return new SqliteException(message, primaryCode, extendedCode);
    }
}
