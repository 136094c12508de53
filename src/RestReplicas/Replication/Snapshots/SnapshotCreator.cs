using RestReplicas.Common;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Replication.Snapshots;

/// <summary>
/// Creates snapshots for other nodes (PROTOCOL.md, Trimming and snapshots), one at a time, while writes continue. The disk holds at most
/// one snapshot.
/// </summary>
public sealed partial class SnapshotCreator(DataDirectory directory, StorageOptions options, ILogger<SnapshotCreator> logger) : IDisposable
{
    private readonly Lock _lock = new();
    private CancellationTokenSource _cancel = new();
    private Thread? _thread;
    private Guid? _current;

    /// <summary>Raised with the index of a damaged entry that prevents snapshots.</summary>
    internal event Action<long>? EntryDamaged;

    /// <summary>Raised with a sentence for operators after a failure.</summary>
    internal event Action<string>? ErrorReported;

    /// <summary>
    /// Starts to create a snapshot, without waiting. <paramref name="answer"/> is called on another thread with
    /// <see cref="SnapshotTaken"/> or <see cref="SnapshotNotTaken"/>. The previous snapshot is dropped first.
    /// </summary>
    public void Take(Action<Input> answer) =>
        DropAndThen(cancellation => answer(Create(cancellation) is { } snapshot ? new SnapshotTaken(snapshot) : new SnapshotNotTaken()));

    /// <summary>Deletes the snapshot, or cancels its creation, without waiting.</summary>
    public void Drop()
    {
        if (_thread is not null)
        {
            DropAndThen(_ => { });
        }
    }

    /// <summary>
    /// Opens a snapshot's file; null if there is no such snapshot. An open file can be read to its end even if the snapshot is dropped.
    /// </summary>
    public FileStream? Open(Guid id)
    {
        lock (_lock)
        {
            return _current == id ? new(FileOf(id), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete) : null;
        }
    }

    /// <summary>Cancels the snapshot's creation, and waits for its thread. Called when the node has stopped.</summary>
    public void Dispose()
    {
        _cancel.Cancel();
        _thread?.Join();
    }

    private void DropAndThen(Action<CancellationToken> work)
    {
        _cancel.Cancel();
        _cancel = new();
        var before = _thread;
        var cancellation = _cancel.Token;
        _thread = new(() =>
        {
            before?.Join();
            Replace(id: null);
            work(cancellation);
        })
        { IsBackground = true, Name = "snapshot" };
        _thread.Start();
    }

    /// <summary>Creates a snapshot. Returns null on failure.</summary>
    private Snapshot? Create(CancellationToken cancellation)
    {
        var id = Guid.NewGuid();
        var file = FileOf(id);
        var watch = Stopwatch.StartNew();
        try
        {
            var snapshot = Create(id, file, cancellation);
            Replace(id);
            LogCreated(logger, snapshot.At, snapshot.Bytes, watch.ElapsedMilliseconds);
            return snapshot;
        }
        catch (Exception e)
        {
            // Snapshots are optional for this node, so no failure may stop it.
            Remove(file);
            if (e.InnerException is DamagedEntryException damaged)
            {
                EntryDamaged?.Invoke(damaged.Index);
            }

            if (e is not OperationCanceledException)
            {
                LogFailed(logger, e.Message);
                ErrorReported?.Invoke($"Could not create a snapshot: {e.Message.TrimEnd('.')}.");
            }

            return null;
        }
    }

    private Snapshot Create(Guid id, string file, CancellationToken cancellation)
    {
        using var run = directory.Copies.Begin(CopyPurposes.Snapshot, options.Reserve, cancellation);
        Copy(file, run);
        SnapshotFile.Strip(file);
        var checksum = SnapshotFile.Checksum(file, run);
        var content = SnapshotFile.Check(file, run: run);
        return new Snapshot(id, content.Applied, new FileInfo(file).Length, checksum, content.Digest);
    }

    private void Copy(string file, CopyRun run)
    {
        using var connection = directory.OpenOn(SqliteConnections.OpenReader);
        var room = directory.Copies.RoomWithoutBackups(run);
        if (HasRoomForHistory(connection, room) && directory.Copies.TryClaim(run, DatabaseSize.Of(connection).Used))
        {
            new DatabaseCopy(connection, file, run).WriteAll();
            return;
        }

        var bytes = CopySize.WithoutHistory(connection);
        if (!directory.Copies.TryClaim(run, bytes))
        {
            throw new IOException($"it needs {bytes} bytes, and {Math.Max(0, room)} are free beside Storage:Reserve");
        }

        new DatabaseCopy(connection, file, run) { ExpectedBytes = bytes }.WriteWithoutHistory();
        LogWithoutHistory(logger);
    }

    /// <summary>
    /// Whether a snapshot with the history fits on the disk. The snapshot stays there until it is installed, so it must also leave room for
    /// a backup, if a snapshot without the history would.
    /// </summary>
    private bool HasRoomForHistory(SqliteConnection connection, long room)
    {
        var withHistory = DatabaseSize.Of(connection).Used;
        if (withHistory > room)
        {
            return false;
        }

        var leavesRoomForBackups = CopySize.FitsWithoutHistory(connection, (room - withHistory) / options.BackupCopies);
        if (leavesRoomForBackups)
        {
            return true;
        }

        var omittingHistoryHelps = CopySize.FitsWithoutHistory(connection, room / (options.BackupCopies + 1));
        return !omittingHistoryHelps;
    }

    private void Replace(Guid? id)
    {
        Guid? before;
        lock (_lock)
        {
            before = _current;
            _current = id;
        }

        if (before is { } old)
        {
            Remove(FileOf(old));
        }
    }

    private void Remove(string file)
    {
        try
        {
            File.Delete(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogFailed(logger, e.Message);
        }
    }

    private string FileOf(Guid id) => Path.Combine(directory.Snapshots, $"{id:N}.db");

    [LoggerMessage(Level = LogLevel.Information, Message = "Created a snapshot at {Position}: {Bytes} bytes, {Milliseconds} ms")]
    private static partial void LogCreated(ILogger logger, Position position, long bytes, long milliseconds);

    [LoggerMessage(Level = LogLevel.Information, Message = "The snapshot omits the history, because the disk has no space for it")]
    private static partial void LogWithoutHistory(ILogger logger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not create a snapshot: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
