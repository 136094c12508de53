using SQLitePCL;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// A prepared statement that calls SQLite directly. <see cref="SqliteCommand"/> looks up parameters by name, copies
/// payloads and creates a reader at each execution, which costs more than writing the row. Parameters count from 1, columns
/// from 0.
/// </summary>
internal sealed class SqliteStatement : IDisposable
{
    private const int MaxPooled = 4;

    private readonly sqlite3 _database;
    private readonly sqlite3_stmt _statement;
    private readonly StepCounter? _steps;

    public SqliteStatement(SqliteConnection connection, string sql)
    {
        _database = connection.Handle ?? throw new InvalidOperationException("The connection is not open.");
        _steps = SqliteConnections.StepsOf(connection);
        Check(sqlite3_prepare_v3(_database, sql, SQLITE_PREPARE_PERSISTENT, out _statement));
    }

    /// <summary>The unused statements with the same text, which this one joins when it is disposed; null if it is not rented.</summary>
    public Stack<SqliteStatement>? Pool { get; init; }

    public SqliteStatement Bind(int at, long value)
    {
        Check(BindInt64(Handle, at, value));
        return this;
    }

    public SqliteStatement Bind(int at, string value)
    {
        Check(sqlite3_bind_text(_statement, at, value));
        return this;
    }

    public SqliteStatement Bind(int at, ReadOnlySpan<byte> value)
    {
        // An empty span has no address, which SQLite would bind as NULL.
        Check(value.IsEmpty ? sqlite3_bind_zeroblob(_statement, at, 0) : sqlite3_bind_blob(_statement, at, value));
        return this;
    }

    /// <summary>Returns true if there is a row. The caller must call <see cref="Reset"/>.</summary>
    public bool Step()
    {
        var result = NativeStep(Handle);
        _steps?.Add();
        if (result is SQLITE_ROW or SQLITE_DONE)
        {
            return result == SQLITE_ROW;
        }

        // Get the error first. The statement must be reset before the transaction can be rolled back.
        var failure = Failure(result);
        Reset();
        throw failure;
    }

    public void Run()
    {
        while (Step())
        {
        }

        Reset();
    }

    public long Long(int column) => ColumnInt64(Handle, column);

    public string Text(int column) => sqlite3_column_text(_statement, column).utf8_to_string();

    public unsafe ReadOnlySpan<byte> Blob(int column) => new(ColumnBlob(Handle, column), ColumnBytes(Handle, column));

    public bool IsNull(int column) => sqlite3_column_type(_statement, column) == SQLITE_NULL;

    public int Columns => sqlite3_column_count(_statement);

    /// <summary>The row number of the last insert on this connection.</summary>
    public long LastInserted => sqlite3_last_insert_rowid(_database);

    /// <summary>Number of rows changed by the last statement on this connection.</summary>
    public int Changed => sqlite3_changes(_database);

    /// <summary>Ends the execution, so that the statement can run again. Errors were already reported by <see cref="Step"/>.</summary>
    public void Reset() => _ = NativeReset(Handle);

    public void Dispose()
    {
        if (Pool is { Count: < MaxPooled } && !_statement.IsClosed)
        {
            Reset();
            Pool.Push(this);
        }
        else
        {
            _statement.Dispose();
        }
    }

    /// <summary>
    /// The raw handle, for frequent calls, where counting the references to the safe handle takes a tenth of an aggregation. The connection
    /// keeps the statement alive, and only one thread uses both.
    /// </summary>
    private nint Handle =>
        _statement.IsClosed ? throw new ObjectDisposedException(nameof(SqliteStatement)) : _statement.DangerousGetHandle();

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_column_int64"), SuppressGCTransition]
    private static extern long ColumnInt64(nint statement, int column);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_column_blob"), SuppressGCTransition]
    private static extern unsafe void* ColumnBlob(nint statement, int column);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_column_bytes"), SuppressGCTransition]
    private static extern int ColumnBytes(nint statement, int column);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_bind_int64"), SuppressGCTransition]
    private static extern int BindInt64(nint statement, int at, long value);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_step")]
    private static extern int NativeStep(nint statement);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_reset")]
    private static extern int NativeReset(nint statement);

    private void Check(int result)
    {
        if (result != SQLITE_OK)
        {
            throw Failure(result);
        }
    }

    private SqliteException Failure(int result) => ReadFailureException.Convert(StorageErrors.Failure(_database, result), _database);
}
