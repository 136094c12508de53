using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.DataDirectories;

/// <summary>
/// The data directory of a node, locked while the process runs (PROTOCOL.md, What is on disk). It contains:
/// <list type="bullet">
/// <item><c>lock</c>;</item>
/// <item><c>gen-N/</c>, generations with one database each, and the place of its background check;</item>
/// <item><c>current</c>, which names the generation in use;</item>
/// <item><c>damaged-…/</c>, quarantined data;</item>
/// <item><c>reserve</c>, disk space to release when the disk is full;</item>
/// <item><c>cluster</c>, which names the cluster of this data;</item>
/// <item><c>lineage</c>, the clusters that share data with this cluster;</item>
/// <item><c>peers</c>, the addresses of other nodes that the settings lack;</item>
/// <item><c>recovering</c> and <c>recovering-scratch/</c>, while <c>recover</c> runs and after it was interrupted;</item>
/// <item><c>revoked-keys</c> and <c>catching-up</c>, of <see cref="RevokedKeys"/>;</item>
/// <item><c>rolled-back/</c>, writes that were removed from the log;</item>
/// <item><c>snapshots/</c>, created for other nodes;</item>
/// <item><c>incoming/</c>, snapshots fetched from other nodes;</item>
/// <item><c>events/</c>, the history for operators;</item>
/// <item><c>restored</c>, written when this node last read a whole backup back to check it.</item>
/// </list>
/// </summary>
public sealed partial class DataDirectory : IDisposable
{
    private const string SnapshotsName = "snapshots";

    private readonly string _clusterName;
    private readonly FileStream _lock;
    private readonly Lock _switching = new();
    private volatile string _database;

    private DataDirectory(string path, string clusterName, FileStream lockFile, string generation, long cacheBytes)
    {
        Root = path;
        RevokedKeys = new(path);
        States = new(RevokedKeys, cacheBytes);
        _clusterName = clusterName;
        _lock = lockFile;
        _database = Path.Combine(path, generation, DatabaseName);
        RolledBack = Path.Combine(path, "rolled-back");
        Snapshots = Path.Combine(path, SnapshotsName);
        Incoming = Path.Combine(path, "incoming");
        Copies = new(path);
    }

    public string Root { get; }

    /// <summary>The directory of the current database. It changes when a snapshot is installed or the database is rebuilt.</summary>
    public string Generation => Path.GetDirectoryName(_database)!;

    public string Database => _database;

    /// <summary>Directory for commands that were removed from the log.</summary>
    public string RolledBack { get; }

    /// <summary>Why the state of this generation is damaged; null if it is not marked as damaged.</summary>
    public string? Damage => File.Exists(DamagedMarkFile) ? File.ReadAllText(DamagedMarkFile) : null;

    /// <summary>Whether the directory's permissions let other users of this machine access it.</summary>
    public bool IsOpenToOthers => FilePermissions.AreOpenToOthers(Root);

    /// <summary>Directory for snapshots created for other nodes. Every start deletes them.</summary>
    public string Snapshots { get; }

    /// <summary>Directory for fetched snapshots. After a restart, an incomplete download continues.</summary>
    public string Incoming { get; }

    public ReaderGate Readers { get; } = new();

    public RevokedKeys RevokedKeys { get; }

    internal PublishedStates States { get; }

    internal RunningCopies Copies { get; }

    internal DatabaseFiles Files { get; } = new();

    private string DamagedMarkFile => Path.Combine(Generation, DamagedMark);

    /// <summary>
    /// Opens the directory, or creates it with a new disk. Damaged data is quarantined and replaced by a new disk
    /// (<see cref="QuarantineNote"/>). Throws <see cref="StartupException"/> if another process uses the directory, or if its
    /// data belongs to another cluster or a newer version.
    /// </summary>
    /// <param name="cacheBytes">Maximum size of cached documents, in bytes (<see cref="StorageOptions.CacheBytes"/>).</param>
    public static DataDirectory Open(string path, string clusterName, long cacheBytes = 0)
    {
        SqliteConnections.CheckLibrary();
        path = Path.GetFullPath(path);
        FileStream? lockFile = null;
        try
        {
            CreateRoot(path);
            lockFile = LockDirectory(path);
            RefuseUnfinishedRecovery(path);
            var directory = OpenOrReplace(path, clusterName, lockFile, cacheBytes);
            foreach (var part in (string[])[directory.RolledBack, directory.Snapshots, directory.Incoming])
            {
                DataFolders.Create(part);
            }

            FileCalls.SyncDirectory(path);
            OwnNames.CopiesIn(directory.Snapshots).ForEach(File.Delete);
            directory.RemoveOldGenerations();
            return directory;
        }
        catch (Exception e)
        {
            lockFile?.Dispose();
            if (e is IOException or UnauthorizedAccessException)
            {
                throw new StartupException($"The data directory '{path}' cannot be used: {e.Message}", e);
            }

            throw;
        }
    }

    /// <summary>Marks the state as damaged. The mark is durable when this returns.</summary>
    public void MarkDamaged(string reason) => DurableFile.Replace(DamagedMarkFile, Encoding.UTF8.GetBytes(reason));

    public void Dispose() => _lock.Dispose();

    /// <summary>
    /// Opens the current database; no other one becomes current meanwhile. An open database can still be read after a switch.
    /// </summary>
    /// <exception cref="LostFileException">A file is gone. SQLite would create an empty WAL, and read wrong pages.</exception>
    internal T OpenOn<T>(Func<string, T> open)
    {
        lock (_switching)
        {
            return Files.FindLost() is { } lost ? throw new LostFileException(lost) : open(Database);
        }
    }

    /// <summary>
    /// Creates the directory so that only this user can read it, because it contains all documents. An existing one keeps its permissions.
    /// </summary>
    private static void CreateRoot(string path) => DataFolders.Create(path, isPrivate: true);

    private static FileStream LockDirectory(string path)
    {
        var file = Path.Combine(path, "lock");
        try
        {
            // On Unix, FileShare.None is an exclusive flock, which the kernel releases when the process ends.
            return new(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (File.Exists(file))
        {
            throw new StartupException($"The data directory '{path}' is in use by another process. If that is a node, stop it first.", e);
        }
    }
}
