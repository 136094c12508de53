using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Log;

namespace RestReplicas.Storage.State;

/// <summary>A read-only connection with its prepared statements.</summary>
internal sealed class ReadConnection(string file) : IDisposable
{
    private const string Document = """
        SELECT a.term, a.idx, d.term, d.idx, d.updated_at, d.hash, d.body
        FROM applied a LEFT JOIN documents d ON d.collection = ?1 AND d.id = ?2
        """;

    private SqliteStatement? _document;
    private EntryReader? _entries;
    private ChangeHistoryReader? _history;
    private bool _hasInstants;

    public string File { get; } = file;

    public SqliteConnection Connection { get; } = SqliteConnections.OpenReader(file);

    /// <summary>Selects the applied position and the document, if it exists, in one row: one statement reads a single state.</summary>
    public SqliteStatement FindDocument => _document ??= Connection.Prepare(Document);

    public EntryReader Entries => _entries ??= new(Connection);

    public ChangeHistoryReader History => _history ??= new(Connection, Entries);

    /// <summary>
    /// Whether the cluster has reached <see cref="ClusterLevel.Moments"/>. The level never falls, so a true result is cached.
    /// </summary>
    public bool HasInstants
    {
        get
        {
            if (!_hasInstants)
            {
                _hasInstants = Schema.LevelOf(Connection) >= ClusterLevel.Moments;
            }

            return _hasInstants;
        }
    }

    public void Dispose() => Connection.Dispose();
}

/// <summary>
/// A pool of read-only connections. Each reading thread uses one, so there are never more connections in use than threads. The number of
/// idle connections is limited. When another generation becomes current, running reads finish on the old one.
/// </summary>
internal sealed class ReadConnectionPool : IDisposable
{
    private readonly ConcurrentStack<ReadConnection> _idle = [];
    private readonly DataDirectory _directory;
    private readonly int _maxIdle;
    private volatile bool _disposed;

    public ReadConnectionPool(DataDirectory directory, int kept)
    {
        _directory = directory;
        _maxIdle = kept;
        _directory.Switched += CloseIdle;
    }

    public T Use<T>(Func<ReadConnection, T> read)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        var connection = TakeIdle() ?? _directory.OpenOn(file => new ReadConnection(file));

        var usable = false;
        try
        {
            var result = read(connection);
            usable = true;
            return result;
        }
        catch (SqliteException e) when (AsReadFailure(e, connection) is { } unread)
        {
            throw unread;
        }
        finally
        {
            // A failed connection may still be inside a transaction, so it is not used again.
            if (usable && !_disposed && _idle.Count < _maxIdle && connection.File == _directory.Database)
            {
                _idle.Push(connection);
            }
            else
            {
                connection.Dispose();
            }

            if (_disposed)
            {
                CloseIdle();
            }
        }
    }

    public void Dispose()
    {
        _disposed = true;
        _directory.Switched -= CloseIdle;
        CloseIdle();
    }

    /// <summary>Converts the exception of a failed read. Returns null if it has another cause, or is already converted.</summary>
    private static ReadFailureException? AsReadFailure(SqliteException failure, ReadConnection connection)
    {
        var converted = ReadFailureException.Convert(failure, connection.Connection.Handle);
        return converted == failure ? null : converted as ReadFailureException;
    }

    private ReadConnection? TakeIdle()
    {
        while (_idle.TryPop(out var connection))
        {
            if (connection.File == _directory.Database)
            {
                return connection;
            }

            connection.Dispose();
        }

        return null;
    }

    private void CloseIdle()
    {
        while (_idle.TryPop(out var connection))
        {
            connection.Dispose();
        }
    }
}
