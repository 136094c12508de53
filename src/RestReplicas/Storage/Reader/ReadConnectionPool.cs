using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Reader;

/// <summary>
/// A pool of read-only connections. Each reading thread uses one, and a long scan a few more for its helpers. The number of
/// idle connections is limited. When another generation becomes current, running reads finish on the old one.
/// </summary>
internal sealed class ReadConnectionPool : IDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(5);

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
        var connection = Take();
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
            Return(connection, usable);
        }
    }

    /// <summary>Takes a connection from the pool. The caller must <see cref="Return"/> the connection.</summary>
    public ReadConnection Take() => TryTake() ?? TakeIdle() ?? TakeSpare() ?? WaitForIdle();

    /// <summary>Like <see cref="Take"/>, but returns null if the files are lost, which makes connections scarce.</summary>
    public ReadConnection? TryTake()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (_directory.Files.Lost is not null)
        {
            return null;
        }

        try
        {
            return TakeIdle() ?? _directory.OpenOn(file => new ReadConnection(file, SqliteConnections.OpenReader(file), _directory.States));
        }
        catch (LostFileException)
        {
            return null;
        }
    }

    /// <param name="isUsable">False if the connection has failed, and so may still be inside a transaction.</param>
    public void Return(ReadConnection connection, bool isUsable)
    {
        var isIrreplaceable = _directory.Files.Lost is not null;
        if (isIrreplaceable && !isUsable)
        {
            connection.Connection.ResetStatements();
            connection.TryEnd();
        }

        var isWanted = isIrreplaceable || (isUsable && _idle.Count < _maxIdle);
        if (isWanted && !_disposed && connection.File == _directory.Database)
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

    private ReadConnection? TakeSpare() =>
        _directory.Files.TakeSpare() is { } spare ? new ReadConnection(_directory.Database, spare, _directory.States) : null;

    /// <exception cref="SqliteException">None became idle. Callers survive that like any failed read, so the only copy stays.</exception>
    private ReadConnection WaitForIdle()
    {
        ReadConnection? idle = null;
        SpinWait.SpinUntil(() => (idle = TakeIdle()) is not null, WaitLimit);
        return idle ?? throw new SqliteException(
            $"'{_directory.Files.Lost}' is gone, and all connections from before that are in use.", SQLitePCL.raw.SQLITE_BUSY);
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
