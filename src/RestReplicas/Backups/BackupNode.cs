using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Identity;
using RestReplicas.Replication.Status;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Backups;

/// <summary>The running node, as the schedule and the archiver see it.</summary>
internal sealed class BackupNode(
    BackupOptions options, Node node, BackupFacts facts, BackupCreator creator, DataDirectory directory, DocumentReader reader)
    : IBackupNode
{
    /// <summary>The maximum size of a log file's payloads, unless it has a single new entry.</summary>
    private const int FileBytes = 8 << 20;

    /// <summary>The lowest expected speed of storing a backup. A slower upload may hang, so the other nodes stop waiting for it.</summary>
    private const double SlowestBytesPerSecond = 256 << 10;

    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromSeconds(1);

    /// <summary>The time of this file is that of the last successful check.</summary>
    private readonly string _checked = Path.Combine(directory.Root, "restored");
    private readonly BootstrapPermits _permits = new(directory.Root);
    private volatile BackupKey _key = BackupKey.None;

    public BackupNodeState? State
    {
        get
        {
            var status = node.Status;
            if (status is not { Yields: null, View: { Configuration.Cluster: var id } view })
            {
                return null;
            }

            var lineage = node.Lineage;
            var restoredAt = lineage?.RestoredAt ?? 0;
            if (restoredAt > 0 && status.Applied.Index <= restoredAt)
            {
                return null;
            }

            var staleness = status.Leads ? TimeSpan.Zero : view.Freshness?.Staleness(node.Now);
            var hasLeader = status.Leads || status.LeaderElsewhere is not null;
            return new(id, status.Applied.Index, status.Leads, hasLeader, staleness, TurnOf(status), lineage?.Origin, restoredAt)
            {
                IsCompacting = directory.Copies.Has(CopyPurposes.Compaction),
            };
        }
    }

    public NodeCommand? RecoverLeader
    {
        get
        {
            var status = node.Status;
            if ((status.Leads ? status.Name : status.View.Leader) is not { } leader)
            {
                return null;
            }

            var data = status.Leads ? ShellWord.Of(directory.Root) : null;
            return new(leader.Value, MajorityCheck.RecoverCommand(data, leader.Value));
        }
    }

    public string AcceptanceFile => _permits.AcceptLoss;

    public bool AcceptsLoss => _permits.AcceptsLoss;

    public DateTime? LastCheck
    {
        get => File.Exists(_checked) ? File.GetLastWriteTimeUtc(_checked) : null;
        set
        {
            File.WriteAllBytes(_checked, []);
            File.SetLastWriteTimeUtc(_checked, value!.Value);
        }
    }

    /// <summary>
    /// The number of nodes that come before this one: followers in the order of their names, then learners, then the leader.
    /// </summary>
    public static int TurnOf(NodeStatus status)
    {
        var view = status.View;
        if (view.Role == Role.Leader)
        {
            return view.Followers.Count;
        }

        var followers = (view.Configuration?.Voters ?? []).Select(voter => voter.Name).Where(name => name != view.Leader)
            .OrderBy(name => name.Value, StringComparer.Ordinal)
            .ToList();
        return followers.Contains(status.Name) ? followers.IndexOf(status.Name) : followers.Count;
    }

    public IBackupStore OpenStore() => BackupStores.Open(options.To!, options);

    public BackupKey ReadKey()
    {
        var secret = BackupEncryption.ReadKey(options);
        Warn(Topics.BackupKey, options.KeyFile is not { } file || SecretFile.IsSameForGpg(file) ? null : new(
            $"gpg cannot decrypt backups with '{file}' as it is: it treats the file's Windows line end, or its byte order mark, as "
            + "part of the passphrase.",
            "Save the file without them. For nodes, the passphrase stays the same."));
        var key = _key;
        return key.Secret == secret ? key : _key = BackupKey.Of(secret);
    }

    public IBackupReader OpenReader(IBackupStore store, BackupKey key) => new Reader(creator, store, key);

    public async Task<bool> IsBackupRunningElsewhere(CancellationToken cancellation) =>
        (await node.AskPeers(ConfirmLimit, cancellation)).Any(peer => peer.Backup?.Running == true);

    public async Task<PreparedBackup> CopyState(BackupKey key, CancellationToken cancellation)
    {
        var run = creator.BeginScheduled(cancellation);
        run.Advanced = () => CountAsRunning(bytesToStore: 0);
        try
        {
            var prepared = await Prepare(key, run);
            return prepared with { Delete = () => End(prepared), Cancellation = run.Cancellation };
        }
        catch (Exception) when (run.HasYielded)
        {
            End(prepared: null);
            throw new BackupYieldedException();
        }
        catch
        {
            End(prepared: null);
            throw;
        }

        void End(PreparedBackup? prepared)
        {
            using (run)
            {
                facts.RunsUntil = TimeSpan.Zero;
                prepared?.Dispose();
            }
        }
    }

    public Task<PreparedLog?> CopyLog(long first, long last, BackupKey key, CancellationToken cancellation) => LowPriorityThread.Run(
        "log",
        () =>
        {
            if (ReadEntries(first, last) is not [.., var end] entries)
            {
                return null;
            }

            var before = entries[0].Index - 1;
            entries = [.. ReadEntries(before, before), .. entries];
            var content = LogFormat.Encode(entries, key.Secret, cancellation);
            return new PreparedLog(entries[0].Index, end.Position, Times.Of(end.Timestamp), content);
        });

    public KnownEntry? EntryAt(long index) => node.Store?.Log.AppliedEntryAt(index) is var (position, timestamp)
        ? new(position, timestamp is { } known ? Times.Of(known) : null)
        : null;

    public Task<bool> HasWriteBefore(DateTime time, CancellationToken cancellation) =>
        LowPriorityThread.Run("backup", () => reader.HasWriteBefore(Times.TimestampOf(time))).WaitAsync(cancellation);

    public Task<long?> ConfirmCommitIndex(CancellationToken cancellation) => node.ConfirmRead(ConfirmLimit, cancellation);

    public void EndAcceptance() => _permits.EndAcceptance();

    public void KeepLogAfter(long index) => node.KeepLogAfter(index);

    public void Warn(Topic topic, Diagnostic? diagnostic) => node.Warnings.Set(topic, diagnostic);

    public void ReportNewest(KnownBackup? backup) => facts.Newest = new(backup?.Name.ToString(), backup?.Made) { CheckedAt = LastCheck };

    public void ReportRestorable(DateTime? until) => facts.RestorableUntil = until;

    /// <summary>Marks the backup as running for a limited time, so that another node makes a backup if this node hangs.</summary>
    private void CountAsRunning(long bytesToStore) =>
        facts.RunsUntil = NodeClock.Elapsed + options.Turn + TimeSpan.FromSeconds(bytesToStore / SlowestBytesPerSecond);

    private static string Encrypt(string plain, string secret, CopyRun run)
    {
        run.Begin(CopySteps.Encrypting, new FileInfo(plain).Length);
        return BackupEncryption.Replace(plain, secret, run.Advance, run.Cancellation);
    }

    private async Task<PreparedBackup> Prepare(BackupKey key, CopyRun run)
    {
        var plain = await creator.Create(files: key.Secret is null ? 1 : 2, run) switch
        {
            BackupCopy.Made made => made.File,
            BackupCopy.Damaged =>
                throw new IOException("Its state is damaged. It is repaired automatically, and another node makes the backup."),
            BackupCopy.NotWritten(var why) => throw new IOException($"It cannot write a copy to its own disk: {why}."),
            _ => throw new IOException(
                "Its disk has no space for a copy. Free as much space as its documents take, or twice that with a key."),
        };
        try
        {
            run.Advanced = null;
            CountAsRunning(new FileInfo(plain).Length);
            return await LowPriorityThread.Run("backup", () =>
            {
                var content = BackupContents.Read(plain);
                var file = key.Secret is null ? plain : Encrypt(plain, key.Secret, run);
                run.Keep(new FileInfo(file).Length);
                return new PreparedBackup(file, content, () => File.Delete(file));
            });
        }
        catch
        {
            File.Delete(plain);
            throw;
        }
    }

    private IReadOnlyList<Entry> ReadEntries(long first, long last)
    {
        var store = node.Store ?? throw new IOException("It is restarting from its database.");
        try
        {
            while (true)
            {
                first = Math.Max(first, store.Log.FirstEntry());
                if (first > last)
                {
                    return [];
                }

                var entries = store.Log.ReadEntries(first, last, FileBytes);
                if (entries.Count > 0 || store.Log.FirstEntry() <= first) // otherwise they were trimmed just now
                {
                    return entries;
                }
            }
        }
        catch (DamagedEntryException damaged)
        {
            node.RepairEntry(damaged.Index);
            throw;
        }
    }

    private sealed class Reader(BackupCreator creator, IBackupStore store, BackupKey key) : IBackupReader
    {
        public Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation) =>
            creator.Check(store, name, SecretFor(name.IsEncrypted), cancellation);

        public async Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation)
        {
            var secret = SecretFor(file.IsEncrypted);
            await using var source = await store.Open(file, cancellation);
            return await LowPriorityThread.Run("log", () => LogFormat.Decode(file, source, secret, cancellation)).WaitAsync(cancellation);
        }

        private string? SecretFor(bool isEncrypted) =>
            isEncrypted ? key.Secret ?? throw new InvalidDataException("It is encrypted, and Backups:KeyFile is not set.") : null;
    }
}
