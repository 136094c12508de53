using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.DataDirectories;

// Replaces the current database with another one. The store must be closed; readers can continue.
public sealed partial class DataDirectory
{
    private (Snapshot Snapshot, StoredLog Content)? _verified;

    /// <summary>Raised after another database became current, so that idle connections to the old one can be closed.</summary>
    internal event Action? Switched;

    /// <summary>For tests: called after each step, so that they can simulate a crash there.</summary>
    internal Action<string>? Passed { get; set; }

    /// <summary>The path of a fetched snapshot, complete or not.</summary>
    internal string IncomingFile(Guid snapshot) => Path.Combine(Incoming, $"{snapshot:N}.part");

    /// <summary>
    /// Checks a fetched snapshot. Throws <see cref="InvalidDataException"/> if it is damaged or not the expected one. <see cref="Install"/>
    /// does not repeat the check: the node does nothing else during an installation, so an installation must be short.
    /// </summary>
    internal void Verify(Snapshot snapshot, CopyRun run) =>
        _verified = (snapshot, SnapshotFile.CheckReceived(IncomingFile(snapshot.Id), snapshot, run));

    /// <summary>
    /// Replaces the log and the state with a fetched snapshot; disk id and cluster stay. Returns the number of commands saved in
    /// <c>rolled-back/</c>. Throws <see cref="InvalidDataException"/> if the file is not that snapshot. After
    /// <see cref="InvariantBrokenException"/> the process must stop (see <see cref="Switch"/>); after any other exception nothing has
    /// changed.
    /// </summary>
    /// <param name="hard">The current term and vote.</param>
    /// <param name="keepsLog">True if the log contains the snapshot's position: later entries are then kept.</param>
    public long Install(Snapshot snapshot, HardState hard, bool keepsLog, ILogger log)
    {
        var fetched = IncomingFile(snapshot.Id);
        var content = _verified is { } verified && verified.Snapshot == snapshot
            ? verified.Content
            : SnapshotFile.Check(fetched, snapshot);
        _verified = null;
        var rolledBack = keepsLog ? 0 : SnapshotInstaller.SaveRolledBack(Database, RolledBack, content, log);
        Replace(generation =>
        {
            var database = Path.Combine(generation, DatabaseName);
            DurableFile.Rename(fetched, database);
            Passed?.Invoke("moved");
            SnapshotInstaller.Complete(database, Database, content, hard, keepsLog);
            using var connection = SqliteConnections.OpenReader(database);
            States.Announce(CommittedState.Read(connection), changed: []); // the cache is empty while the store is closed
        });
        return rolledBack;
    }

    /// <summary>Empties the WAL, unless a copy of about this size easily fits beside it. On a slow disk, that takes a while.</summary>
    internal void MakeRoomFor(long copyBytes)
    {
        if (Copies.Measure().Bytes / 2 < copyBytes)
        {
            Readers.EndLongQueries();
            using var connection = SqliteConnections.OpenWriter(Database, create: false);
            _ = WalCopier.Checkpoint(connection, SQLitePCL.raw.SQLITE_CHECKPOINT_TRUNCATE, out _);
        }
    }

    /// <summary>
    /// Copies the whole database to a new generation, checks and syncs it, and makes it current. If only rows are damaged, the copy
    /// succeeds, and the new generation is marked as damaged. Exceptions are as for <see cref="Install"/>.
    /// </summary>
    /// <param name="expectedBytes">See <see cref="DatabaseCopy.ExpectedBytes"/>.</param>
    /// <param name="keepLogAfter">The log may be trimmed up to this index, if it has erased versions.</param>
    internal void Compact(CopyRun run, long? expectedBytes = null, long keepLogAfter = 0) => Replace(generation =>
    {
        var database = Path.Combine(generation, DatabaseName);
        using (var connection = SqliteConnections.OpenReader(Database))
        {
            new DatabaseCopy(connection, database, run) { ExpectedBytes = expectedBytes }.WriteAll();
        }

        if (keepLogAfter > 0 && Damage is null)
        {
            ErasedEntries.TrimIn(database, keepLogAfter);
        }

        Passed?.Invoke("copied");
        var reason = SnapshotInstaller.CheckRebuilt(database, _clusterName, run) ?? Damage;
        if (reason is not null)
        {
            DurableFile.Replace(Path.Combine(generation, DamagedMark), Encoding.UTF8.GetBytes(reason));
        }
    });

    /// <summary>
    /// Like <see cref="Compact"/>, after a failed sync, because it is not known what reached the disk (PROTOCOL.md, Disks that fail).
    /// Throws <see cref="StartupException"/> if the copy fails.
    /// </summary>
    public void Rebuild()
    {
        try
        {
            using var run = new CopyRun();
            Compact(run);
        }
        catch (Exception e) when (e is SqliteException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new StartupException(
                $"'{Database}' failed to sync, and its content cannot be copied: the disk is damaged. {e.Message}", e);
        }
    }

    /// <summary>
    /// Creates a generation and makes it current. A crash does no harm: the old one is current until "current" is replaced.
    /// </summary>
    private void Replace(Action<string> fill)
    {
        var name = Next(Path.GetFileName(Generation));
        var pointer = CreateGeneration(Root, name, generation =>
        {
            Passed?.Invoke("begun");
            fill(generation);
            Passed?.Invoke("filled");
        });
        Switch(name, pointer);
        Switched?.Invoke();
        Passed?.Invoke("switched");
        RemoveOldGenerations();
        Passed?.Invoke("removed");
    }
}
