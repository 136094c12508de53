using RestReplicas.Replication;
using RestReplicas.Replication.Status;
using RestReplicas.Storage;
using RestReplicas.Storage.Disk;
using RestReplicas.Timing;

namespace RestReplicas.Backups;

/// <summary>
/// Writes the committed log beside the backups (<see cref="LogFile"/>), so that a disaster loses seconds of writes, not a day. The leader writes without
/// listing the existing files. The other nodes list them periodically, and write the entries that have been missing since their previous listing.
/// </summary>
public sealed class LogArchiver(BackupOptions options, ClusterOptions cluster, Node node, TimeProvider time)
    : PollingService(options.LogEvery > TimeSpan.Zero ? options.LogEvery : Timeout.InfiniteTimeSpan)
{
    private const string Topic = "log";

    /// <summary>The number of <see cref="BackupOptions.LogEvery"/> periods after which a follower lists the files again.</summary>
    private const int LookEvery = 6;

    /// <summary>The maximum size of a file's payloads, unless it has a single entry.</summary>
    private const int FileBytes = 8 << 20;

    /// <summary>The time after which a node warns that the storage may not respond. A call to a network disk cannot be cancelled.</summary>
    private static readonly TimeSpan WarnAfter = TimeSpan.FromMinutes(5);

    /// <summary>The last file that this node knows of, and the last index that is in a file.</summary>
    private (string? File, long Index) _last;
    private (DateTime At, long Index) _lastLook;
    private bool _hasLed;
    private int _polls;

    protected internal override async Task Poll(CancellationToken stopping)
    {
        if (options.To is null || options.LogEvery == TimeSpan.Zero)
        {
            node.KeepLogAfter(long.MaxValue);
            return;
        }

        var (now, status) = (time.GetUtcNow().UtcDateTime, node.Status);
        if (status.View.Configuration is not { Cluster: var line } || (!status.Leads && _polls++ % LookEvery != 0))
        {
            return;
        }

        using var late = new Timer(_ => Warn($"it has taken longer than {WarnAfter}. Check that this machine can reach the storage."), null, WarnAfter, Timeout.InfiniteTimeSpan);
        try
        {
            using var store = BackupStores.Open(options.To, options);
            var folder = $"{LogFile.FolderOf(cluster.Name)}{line}/";
            if (!status.Leads || !_hasLed)
            {
                await foreach (var name in store.ListFolder(folder, _last.File ?? folder, stopping))
                {
                    Add(name);
                }
            }

            _hasLed = status.Leads;
            if (_last.Index < (status.Leads ? status.Applied.Index : _lastLook.Index))
            {
                await Write(store, $"{line}", status, stopping);
            }

            if (node.LogGap is null && _last.Index >= _lastLook.Index)
            {
                node.RestorableUntil = _last.Index >= status.Applied.Index ? now : _lastLook.At;
            }

            _lastLook = (now, status.Applied.Index);
            node.Warnings.Set(Topic, null);
        }
        catch (Exception e) when (!stopping.IsCancellationRequested) // no failure here may stop the node
        {
            if (e is DamagedEntryException damaged)
            {
                node.RepairEntry(damaged.Index);
            }

            Warn(e.Message);
        }

        node.KeepLogAfter(_last.Index);
    }

    private void Warn(string reason) =>
        node.Warnings.Set(Topic, $"This node cannot write the log to {options.To}: {reason} It tries again, and keeps the log until then, up to Storage:LogBytes.");

    /// <summary>Writes the entries that this node has applied and that are in no file.</summary>
    private async Task Write(IBackupStore store, string line, NodeStatus status, CancellationToken stopping)
    {
        var key = BackupEncryption.ReadKey(options);
        while (_last.Index < status.Applied.Index)
        {
            var (entries, content) = await LowPriorityThread.Run("log", () =>
            {
                // The next entry may have been trimmed: before the first file, or while the storage was unavailable for too long.
                var read = node.Store?.ReadEntries(_last.Index + 1, status.Applied.Index, FileBytes) is { Count: > 0 } next ? next
                    : node.Store?.ReadEntries(node.Status.View.Base + 1, status.Applied.Index, FileBytes) ?? [];
                return (read, LogFile.Encode(read, key, stopping));
            });
            if (entries.Count == 0)
            {
                return; // all were trimmed, or a snapshot has replaced them
            }

            var at = DateTimeOffset.FromUnixTimeMilliseconds(entries[^1].Timestamp).UtcDateTime;
            var name = new LogFile(cluster.Name, line, entries[0].Index, entries[^1].Position, at, key is not null).ToString();
            await store.AddSmall(name, content, stopping);
            Add(name);
        }
    }

    private void Add(string name)
    {
        var file = LogFile.Parse(name);
        if (file?.First > _last.Index + 1)
        {
            node.LogGap = Math.Max(node.LogGap ?? 0, file.First - 1);
        }

        _last = (name, Math.Max(_last.Index, file?.Last.Index ?? 0));
    }
}
