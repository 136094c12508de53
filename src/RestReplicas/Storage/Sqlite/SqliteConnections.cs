using SQLitePCL;

namespace RestReplicas.Storage.Sqlite;

/// <summary>Opens connections to a node's database.</summary>
internal static class SqliteConnections
{
    /// <summary>
    /// 3.51.3. Older versions can lose a commit that runs concurrently with a checkpoint (https://sqlite.org/wal.html#walresetbug), and
    /// here the two often run concurrently.
    /// </summary>
    public const int OldestLibrary = 3_051_003;

    /// <summary>
    /// Configures SQLite before the first connection. Each connection is used by one thread at a time, so SQLite needs no
    /// lock per call. Memory statistics are off, because they need a lock shared by all threads.
    /// </summary>
    static SqliteConnections()
    {
        Batteries_V2.Init();
        _ = raw.sqlite3_config(raw.SQLITE_CONFIG_MULTITHREAD);
        _ = raw.sqlite3_config(raw.SQLITE_CONFIG_MEMSTATUS, 0);
    }

    /// <summary>Called before any file is opened. Throws <see cref="StartupException"/> if the loaded SQLite library is too old.</summary>
    public static void CheckLibrary() => CheckLibrary(raw.sqlite3_libversion_number());

    internal static void CheckLibrary(int version)
    {
        if (version < OldestLibrary)
        {
            throw new StartupException(
                $"The SQLite library found here is {VersionText(version)}, and before {VersionText(OldestLibrary)} "
                + "it can lose acknowledged writes (https://sqlite.org/wal.html#walresetbug). Nothing was opened. "
                + "Restore the library that comes with RestReplicas, or install a newer one.");
        }
    }

    /// <summary>
    /// Opens a connection that writes: with a WAL, a sync at every commit, and no automatic checkpoints. New files have
    /// pages of 2 KiB, because every written document adds a page to the WAL, and most documents are much smaller than a
    /// page. On macOS only a full sync empties the cache of the drive; elsewhere every sync does.
    /// </summary>
    public static SqliteConnection OpenWriter(string file, bool create)
    {
        var mode = create ? SqliteOpenMode.ReadWriteCreate : SqliteOpenMode.ReadWrite;
        return Open(file, mode, """
            PRAGMA page_size = 2048;
            PRAGMA journal_mode = WAL;
            PRAGMA synchronous = FULL;
            PRAGMA fullfsync = 1;
            PRAGMA checkpoint_fullfsync = 1;
            PRAGMA wal_autocheckpoint = 0;
            PRAGMA temp_store = MEMORY;
            PRAGMA cache_size = -32768;
            """);
    }

    /// <summary>
    /// Opens a connection for reading, which does not change the file, not even when it closes. It opens the WAL immediately, because the
    /// files of its generation may be deleted later. It is not opened as read-only, because then it would not share the lock of the
    /// process.
    /// </summary>
    public static SqliteConnection OpenReader(string file)
    {
        var connection = Open(file, SqliteOpenMode.ReadWrite, """
            PRAGMA temp_store = MEMORY;
            PRAGMA schema_version;
            """);
        _ = raw.sqlite3_db_config(connection.Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
        return connection;
    }

    /// <summary>Opens a temporary file without a journal or syncs, because it is deleted if anything fails.</summary>
    public static SqliteConnection OpenScratch(string file) => Open(file, SqliteOpenMode.ReadWrite, """
        PRAGMA journal_mode = OFF;
        PRAGMA synchronous = OFF;
        """);

    /// <summary>Prepares a statement that is disposed with its connection.</summary>
    public static SqliteStatement Prepare(this SqliteConnection connection, string sql) => new(connection, sql);

    /// <summary>
    /// Returns a statement that is kept for the next caller when it is disposed, because preparing it takes longer than a small query. It
    /// must be disposed only once. The text must be a constant.
    /// </summary>
    public static SqliteStatement Rent(this SqliteConnection connection, string sql)
    {
        var pool = (connection as OwningConnection)?.PoolOf(sql);
        return pool is { Count: > 0 } ? pool.Pop() : new(connection, sql) { Pool = pool };
    }

    /// <summary>Returns the counter of the connection's prepared statements; null if this class has not opened the connection.</summary>
    public static StepCounter? StepsOf(SqliteConnection connection) => (connection as OwningConnection)?.Steps;

    /// <summary>
    /// Runs statements until one fails, and then throws. Dapper and the driver must not run scripts: after a statement that has columns,
    /// such as a pragma or ALTER TABLE, they ignore the errors of the rest.
    /// </summary>
    public static void Run(this SqliteConnection connection, string script)
    {
        var database = connection.Handle!;
        var result = raw.sqlite3_exec(database, script);
        if (result != raw.SQLITE_OK)
        {
            throw ReadFailureException.Convert(StorageErrors.Failure(database, result), database);
        }
    }

    /// <summary>Ends the statements that an exception has left in the middle of their rows. They would keep their snapshot.</summary>
    public static void ResetStatements(this SqliteConnection connection)
    {
        var statement = raw.sqlite3_next_stmt(connection.Handle, null);
        while (statement is not null)
        {
            _ = raw.sqlite3_reset(statement);
            statement = raw.sqlite3_next_stmt(connection.Handle, statement);
        }
    }

    private static OwningConnection Open(string file, SqliteOpenMode mode, string setup)
    {
        // Disable the driver's pool, because closing the last connection must copy the WAL to the file.
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = SqliteFiles.DataSourceOf(file),
            Mode = mode,
            Pooling = false,
        };
        var connection = new OwningConnection(settings.ToString());
        try
        {
            connection.Open();
            connection.Handle!.enable_sqlite3_next_stmt(true);
            connection.Run("PRAGMA busy_timeout = 5000; " + setup);
            return connection;
        }
        catch (SqliteException e)
        {
            var named = ReadFailureException.Convert(e, connection.Handle);
            connection.Dispose();
            throw named;
        }
    }

    private static string VersionText(int version) => $"{version / 1_000_000}.{version / 1000 % 1000}.{version % 1000}";

    /// <summary>Disposes its statements when it closes, because a remaining one would keep the file open.</summary>
    private sealed class OwningConnection(string settings) : SqliteConnection(settings)
    {
        private readonly Dictionary<string, Stack<SqliteStatement>> _pools = new(ReferenceEqualityComparer.Instance);

        public StepCounter Steps { get; } = new();

        public Stack<SqliteStatement> PoolOf(string sql) => CollectionsMarshal.GetValueRefOrAddDefault(_pools, sql, out _) ??= [];

        public override void Close()
        {
            _pools.Clear();
            while (Handle is { } database && raw.sqlite3_next_stmt(database, null) is { } statement)
            {
                statement.Dispose();
            }

            base.Close();
        }
    }
}
