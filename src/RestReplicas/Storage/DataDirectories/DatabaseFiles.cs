using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.DataDirectories;

/// <summary>No new connection can be opened, because the database or its WAL is gone.</summary>
internal sealed class LostFileException(string file) : IOException($"'{file}' was deleted, moved or replaced while the node ran.");

/// <summary>
/// Notices if the database or its WAL loses its name while the store is open. SQLite would go on writing to a file that no restart finds.
/// Can be used from any thread.
/// </summary>
internal sealed class DatabaseFiles
{
    /// <summary>Only connections from before the loss can still read the data, and a node that has served no read has none.</summary>
    private const int SpareConnections = 4;

    private readonly Lock _lock = new();
    private readonly ConcurrentStack<SqliteConnection> _spares = [];
    private (string Path, ulong? Inode)[] _watched = [];
    private volatile string? _lost;

    /// <summary>The last result of <see cref="FindLost"/>. It does not wait for the disk.</summary>
    public string? Lost => _lost;

    /// <summary>Must be called when the store has opened both files.</summary>
    public void Watch(string database)
    {
        while (_spares.Count < SpareConnections)
        {
            _spares.Push(SqliteConnections.OpenReader(database));
        }

        // SQLite follows links, and puts the WAL beside their target.
        var wal = $"{SQLitePCL.raw.sqlite3_db_filename(_spares.First().Handle, "main").utf8_to_string()}-wal";
        lock (_lock)
        {
            _watched = [(database, FileStatus.InodeOf(database)), (wal, FileStatus.InodeOf(wal))];
        }
    }

    /// <summary>Must be called before the store closes, which deletes the WAL.</summary>
    public void StopWatching()
    {
        lock (_lock)
        {
            _watched = [];
        }

        while (TakeSpare() is { } spare)
        {
            spare.Dispose();
        }
    }

    /// <summary>Returns the path of a file that is certainly gone; null if there is none. A loss lasts until the process ends.</summary>
    public string? FindLost()
    {
        lock (_lock)
        {
            return _lost ??= Array.Find(_watched, file => IsLost(file.Path, file.Inode)).Path;
        }
    }

    /// <summary>Whether the WAL is lost, but the database is still in its place.</summary>
    public bool HasLostOnlyWal()
    {
        lock (_lock)
        {
            return _watched is [var database, var wal] && _lost == wal.Path && !IsLost(database.Path, database.Inode);
        }
    }

    /// <summary>Returns a connection that the caller closes; null if all are taken.</summary>
    public SqliteConnection? TakeSpare() => _spares.TryPop(out var spare) ? spare : null;

    private static bool IsLost(string path, ulong? opened)
    {
        try
        {
            var isReplaced = opened is not null && FileStatus.InodeOf(path) is { } present && present != opened;
            return isReplaced || !FileStatus.Exists(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // a failed stat says nothing about the file
        }
    }
}
