using Dapper;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// The only connection that writes to a node's database, with its WAL. Every transaction goes through <see cref="Transact"/>, which decides
/// what a failure means. One thread at a time may use it.
/// </summary>
internal sealed class WriteConnection : IDisposable
{
    /// <summary>A transaction is synced after this many bytes without a sync, because the next save would wait for all of them.</summary>
    private const long MaxUnsyncedBytes = 4 << 20;

    private readonly SqliteConnection _connection;
    private readonly StorageOptions _options;
    private readonly SpaceMonitor _disk;
    private readonly WriterCaches _caches;
    private readonly SqliteStatement _begin;
    private readonly SqliteStatement _commit;
    private readonly SqliteStatement _pages;
    private readonly FilePreallocation _preallocation;
    private readonly WalFrames _wal;
    private readonly WalWriteBuffer _walBuffer;
    private bool _syncs = true;
    private long _maxDatabaseBytes;

    /// <param name="connection">An open connection, which this object closes.</param>
    /// <param name="wake">Called on any thread when <see cref="WalCheckpointer.IsDue"/> may have become true without a commit.</param>
    public WriteConnection(SqliteConnection connection, StoreSetup setup, SpaceMonitor disk, WriterCaches caches, Action wake)
    {
        var (directory, options, time, _) = setup;
        _connection = connection;
        _options = options;
        _disk = disk;
        _caches = caches;
        PageSize = connection.QuerySingle<long>("PRAGMA page_size");
        _begin = connection.Prepare("BEGIN IMMEDIATE");
        _commit = connection.Prepare("COMMIT");
        _pages = connection.Prepare("PRAGMA page_count");
        _preallocation = new(directory.Database);
        _wal = new((int)PageSize) { Synced = directory.Copies.RecordSync };
        _walBuffer = new(connection, _wal, options.JoinWalWrites);
        var idle = new IdleWal(options.IdleTime);
        var copier = new WalCopier(directory.Database, connection, _preallocation, _wal.Brake, wake);
        Checkpointer = new WalCheckpointer(copier, _wal, idle, directory.Readers, time, () => disk.ReleaseReserve(), wake);
    }

    /// <summary>Its work can fail, so it runs through <see cref="Checkpoint"/> and <see cref="TruncateWal"/>.</summary>
    public WalCheckpointer Checkpointer { get; }

    public long PageSize { get; }

    /// <summary>The size of the database as of the last transaction, including the pages that are still in the WAL.</summary>
    public long FileBytes { get; private set; }

    /// <summary>The first failure; null if there was none. All later calls return it, and do nothing.</summary>
    public TransactionResult.Failed? Failure { get; private set; }

    /// <summary>A number that changes while a transaction or a checkpoint makes progress. Can be read from any thread.</summary>
    public int Progress => unchecked(SqliteConnections.StepsOf(_connection)!.Count + (int)(long)Checkpointer.Operations);

    /// <summary>Returns the size of the database without its free pages.</summary>
    public long ReadUsedBytes()
    {
        using var free = _connection.Rent("PRAGMA freelist_count");
        free.Step();
        return FileBytes - (free.Long(0) * PageSize);
    }

    /// <summary>Runs a transaction. Unless it commits or fails, the file and all caches are then as they were before.</summary>
    /// <param name="write">The changes. If the disk is full and the reserve can be released, this runs a second time.</param>
    /// <param name="syncs">Whether the commit is durable. It then makes all earlier commits durable, too.</param>
    public TransactionResult Transact(StorageWork work, Action write, bool syncs = false)
    {
        var result = Attempt(write, syncs);
        if (result is not TransactionResult.NoSpace || !SpaceMonitor.MayUseReserve(work))
        {
            return result;
        }

        var mayHaveSpace = false;
        Try(() => mayHaveSpace = _disk.ReleaseReserve());
        return mayHaveSpace ? Attempt(write, syncs) : Failure ?? result;
    }

    /// <summary>Reads the size inside a transaction.</summary>
    public DatabaseSize ReadSize() => DatabaseSize.Of(_connection);

    /// <inheritdoc cref="WalCheckpointer.Invite"/>
    public void InviteCheckpoint() => Checkpointer.Invite();

    /// <inheritdoc cref="WalCheckpointer.Continue"/>
    public void Checkpoint(double pace) => Require(Try(() => Checkpointer.Continue(pace)));

    /// <inheritdoc cref="WalCheckpointer.Truncate"/>
    public void TruncateWal() => Require(Try(Checkpointer.Truncate));

    /// <summary>Copies as much of the WAL into the database as readers allow, and does not disturb them.</summary>
    /// <param name="report">Gets whether the database now has all commits.</param>
    public TransactionResult CopyWal(Action<bool> report) => Try(() =>
    {
        var hasRun = WalCopier.Checkpoint(_connection, SQLITE_CHECKPOINT_PASSIVE, out var copied, out var frames);
        report(hasRun && copied == frames);
        _preallocation.Reset();
    });

    /// <summary>Makes the connection fail unless work that cannot wait or be left out has committed. Returns the final result.</summary>
    public TransactionResult Require(TransactionResult result) => result switch
    {
        TransactionResult.NoSpace(var cause) => Failure ??= new(cause),
        TransactionResult.Damaged(_, var cause) => Failure ??= new(cause),
        _ => result,
    };

    public void Dispose()
    {
        Checkpointer.Dispose();
        _walBuffer.Dispose();
        _connection.Dispose();
        _preallocation.Dispose();
    }

    private TransactionResult Attempt(Action write, bool syncs)
    {
        var result = Try(() => RunTransaction(write, syncs));
        if (result is TransactionResult.NoSpace or TransactionResult.Damaged)
        {
            ReloadCaches();
        }

        return Failure ?? result;
    }

    /// <summary>
    /// Reloads the caches. If the log is unreadable, nothing can be saved. If only the state is, entries and votes can still be saved.
    /// </summary>
    private void ReloadCaches()
    {
        Require(Try(_caches.ReloadLog));
        var reloaded = Try(_caches.ReloadState);
        if (reloaded is TransactionResult.Damaged(var damage, _))
        {
            _caches.OnStateDamaged(damage);
        }
        else
        {
            Require(reloaded);
        }
    }

    private TransactionResult Try(Action work)
    {
        if (Failure is not null)
        {
            return Failure;
        }

        try
        {
            work();
            return TransactionResult.Committed.Instance;
        }
        catch (Exception e)
        {
            // Dapper's queries report a failed read as damage.
            var cause = e is SqliteException failure ? ReadFailureException.Convert(failure, _connection.Handle) : e;
            var result = RollBack() ? Classify(cause) : new TransactionResult.Failed(cause);
            Failure = result as TransactionResult.Failed;
            return result;
        }
    }

    private static TransactionResult Classify(Exception cause)
    {
        if (cause is SqliteException failure && StorageErrors.IsFull(failure))
        {
            return new TransactionResult.NoSpace(cause);
        }

        return DamageEvidence.Evidence(cause) is { } damage
            ? new TransactionResult.Damaged(damage, cause)
            : new TransactionResult.Failed(cause);
    }

    /// <summary>Returns whether the connection is outside a transaction now. SQLite may have rolled it back already.</summary>
    private bool RollBack()
    {
        _connection.ResetStatements();
        _ = sqlite3_exec(_connection.Handle, "ROLLBACK");
        return sqlite3_get_autocommit(_connection.Handle) != 0;
    }

    private void RunTransaction(Action write, bool syncs)
    {
        LimitSize();
        Checkpointer.LimitGrowth(isDiskLow: _disk.Level >= SpaceLevel.Low);
        SetDurability(syncs || _wal.UnsyncedBytes > MaxUnsyncedBytes);
        _begin.Run();
        write();
        ReserveSpace();
        _commit.Run();
        Checkpointer.Limits = WalLimits.For(_options, FileBytes, _disk.FreeBytes, Checkpointer.SinceLastEnd);
    }

    /// <summary>Sets whether commits are synced. Works only outside a transaction.</summary>
    private void SetDurability(bool syncs)
    {
        if (syncs != _syncs)
        {
            _connection.Run(syncs ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
            _syncs = syncs;
        }
    }

    private void ReserveSpace()
    {
        _pages.Step();
        var bytes = _pages.Long(0) * PageSize;
        _pages.Reset();
        _preallocation.Reserve(bytes);
        FileBytes = bytes;
    }

    private void LimitSize()
    {
        var bytes = _disk.DatabaseLimit;
        if (bytes != _maxDatabaseBytes)
        {
            // SQLite does not shrink a file that is already larger.
            _connection.Run($"PRAGMA max_page_count = {Math.Max(1, bytes / PageSize)}");
            _maxDatabaseBytes = bytes;
        }
    }
}

/// <summary>The caches beside the file, which must be read again after a rollback.</summary>
/// <param name="OnStateDamaged">Called if the state cannot be read again.</param>
internal sealed record WriterCaches(Action ReloadLog, Action ReloadState, Action<StateDamaged> OnStateDamaged);
