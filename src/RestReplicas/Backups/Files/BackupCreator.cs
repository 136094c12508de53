using System.Diagnostics.CodeAnalysis;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Backups.Files;

/// <summary>The result of copying the state.</summary>
public abstract record BackupCopy
{
    /// <summary>The copy is a file in <see cref="DataDirectory.Snapshots"/>, which the caller deletes.</summary>
    /// <param name="Checksum">The file's SHA-256 in hexadecimal, for a client. Null for a scheduled backup.</param>
    public sealed record Made(string File, Position At, string? Checksum) : BackupCopy;

    public sealed record Damaged : BackupCopy;

    public sealed record DiskFull : BackupCopy;

    /// <summary>The copy had its space, but the disk has failed or filled up.</summary>
    public sealed record NotWritten(string Why) : BackupCopy;
}

/// <summary>
/// Copies the committed state to a file without this node's identity, for <c>recover --from</c> ("Restored clusters" in PROTOCOL.md). Makes
/// one copy at a time, for clients and for the schedule. Also reads backups back, to check them.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A disposed SemaphoreSlim never wakes a waiter whose cancellation is under way.")]
public sealed class BackupCreator(Node node, DataDirectory directory, StorageOptions storage)
{
    private static readonly TimeSpan SaveKeysLimit = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _making = new(1);

    /// <param name="files">The disk must have room for this many files of the copy's size.</param>
    public async Task<BackupCopy> Create(int files, CancellationToken cancellation)
    {
        using var run = directory.Copies.Begin(CopyPurposes.Backup, storage.Reserve, cancellation);
        return await Create(files, run);
    }

    /// <inheritdoc cref="RunningCopies.BeginScheduled"/>
    internal CopyRun BeginScheduled(CancellationToken cancellation) => directory.Copies.BeginScheduled(storage.Reserve, cancellation);

    /// <param name="run">The run, which holds the space of all files until the caller disposes it.</param>
    internal async Task<BackupCopy> Create(int files, CopyRun run)
    {
        if (node.Status.Damage is not null)
        {
            return new BackupCopy.Damaged();
        }

        await _making.WaitAsync(run.Cancellation);
        try
        {
            return await LowPriorityThread.Run("backup", () => Copy(files, run));
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Reads a backup back from its storage, and checks it as <c>recover</c> does.</summary>
    /// <exception cref="IOException">The backup cannot be read.</exception>
    /// <exception cref="InvalidDataException">The backup cannot be restored.</exception>
    internal async Task<BackupContent> Check(IBackupStore store, BackupName name, string? key, CancellationToken cancellation)
    {
        using var run = BeginScheduled(cancellation);
        var cancelled = run.Cancellation;
        if (await LowPriorityThread.Run("backup", () => ClaimSpace(files: 1, run)) is not { } bytes)
        {
            throw new IOException("Its disk has no space for the check. Free as much space as the backup takes.");
        }

        var file = Path.Combine(directory.Snapshots, $"check-{Guid.NewGuid():N}.db");
        try
        {
            await using var source = await store.Open(name, cancelled);
            return await LowPriorityThread.Run("backup", () =>
            {
                run.Begin(CopySteps.Receiving, bytes);
                using var target = DurableFile.Create(file);
                target.PartWritten = run.Advance;
                BackupEncryption.Decrypt(source, key, target, cancelled);
                target.SyncAndClose();
                SnapshotFile.Check(file, run: run);
                return BackupContents.Read(file);
            }).WaitAsync(cancelled); // the backup may be on a network disk that never responds
        }
        catch (Exception) when (run.HasYielded)
        {
            throw new BackupYieldedException();
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Claims space for so many copies. Returns the size of one; null if the disk has no room.</summary>
    private long? ClaimSpace(int files, CopyRun run)
    {
        using var connection = directory.OpenOn(SqliteConnections.OpenReader);
        var room = directory.Copies.RoomFor(run) / files;
        var bytes = CopySize.IfAmple(connection, room) ?? CopySize.OfBackup(connection);
        return directory.Copies.TryClaim(run, files * bytes) ? bytes : null;
    }

    /// <summary>Returns false, and leaves no file, if a damaged log entry may have cost the copy an idempotency key.</summary>
    private bool TryCopyWithAllKeys(string file, long bytes, CopyRun run)
    {
        using var connection = directory.OpenOn(SqliteConnections.OpenReader);
        if (new DatabaseCopy(connection, file, run) { ExpectedBytes = bytes }.WriteBackup())
        {
            return true;
        }

        File.Delete(file);
        return false;
    }

    private BackupCopy Copy(int files, CopyRun run)
    {
        var file = Path.Combine(directory.Snapshots, $"backup-{Guid.NewGuid():N}.db");
        try
        {
            if (ClaimSpace(files, run) is not { } bytes)
            {
                return new BackupCopy.DiskFull();
            }

            // Save the idempotency keys first. The copy then needs hardly any of the log, which may be long, or have a damaged entry whose
            // key is still in memory.
            node.Store?.Repairs.SaveKeys().Wait(SaveKeysLimit, run.Cancellation);
            if (!TryCopyWithAllKeys(file, bytes, run))
            {
                return new BackupCopy.Damaged();
            }

            // Hash the file before the check. Damage at any time then fails either the check or the client's comparison.
            var checksum = run.IsScheduled ? null : SnapshotFile.Checksum(file, run);
            return new BackupCopy.Made(file, SnapshotFile.Check(file, run: run).Applied, checksum);
        }
        catch (Exception e)
        {
            File.Delete(file);
            var cause = e is InvalidDataException { InnerException: { } inner } ? inner : e;
            if (DamageEvidence.Evidence(cause) is { } damage)
            {
                node.ReportDamage(damage);
                return new BackupCopy.Damaged();
            }

            if (!StorageErrors.IsRefusedCopy(cause) && cause is not LostFileException)
            {
                throw;
            }

            return new BackupCopy.NotWritten(cause.Message.TrimEnd('.'));
        }
    }
}
