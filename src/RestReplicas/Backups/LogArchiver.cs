using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// Writes the committed log beside the backups (<see cref="LogFile"/>), so that a disaster loses seconds of writes, not a day. The leader
/// writes without listing the files. The other nodes list the new files periodically, and write the entries that have been missing since
/// their previous listing. Every node regularly checks that the files after the newest backup are still there, and replaces lost ones.
/// </summary>
internal sealed class LogArchiver(BackupOptions options, IBackupNode node, LocationCache location, TimeProvider time)
{
    public const string Topic = "log";

    private const string GapTopic = "log gap";

    /// <summary>The number of <see cref="BackupOptions.LogEvery"/> periods after which a follower lists the files again.</summary>
    private const int FollowerPollEvery = 6;

    private static readonly TimeSpan AuditEvery = TimeSpan.FromMinutes(50);

    /// <summary>The node knows all files that have this index, or a later one.</summary>
    private long _knownFrom;
    private long? _auditedAt;
    private long? _polledAt;
    private bool _hasLed;
    private BackupKey _key = BackupKey.None;
    private AppliedAsOf _lastPolled;
    private AppliedAsOf _restorable;

    /// <summary>The first index of a log file that has disappeared after the newest backup; 0 if none has.</summary>
    private long _lostAt;

    /// <param name="isLast">Whether the node stops. It then writes all that it has applied, also if it does not lead.</param>
    public async Task Poll(bool isLast, CancellationToken cancellation)
    {
        var now = time.GetUtcNow().UtcDateTime; // first, so that the state has every write that was acknowledged until then
        if (node.State is not { } state || !(state.Leads || isLast || HasPassed(_polledAt, options.LogEvery * (FollowerPollEvery - 0.5))))
        {
            return;
        }

        var polled = new AppliedAsOf(now - state.Staleness, state.Applied);
        _polledAt = time.GetTimestamp();
        try
        {
            _key = node.ReadKey();
            using var store = node.OpenStore();
            await List(store, state, cancellation);
            _hasLed = state.Leads;
            await Write(store, state, _key, state.Leads || isLast ? state.Applied : _lastPolled.Applied, cancellation);
            Report(state, _key, polled);
            node.Warn(Topic, null);
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested) // no failure here may stop the node
        {
            var next = isLast
                ? "The node stops, so its last writes are only on the nodes' disks."
                : "It tries again, and keeps the log until then, up to Storage:LogBytes.";
            node.Warn(Topic, $"This node cannot write the log to {options.To}: {e.Message} {next}");
            WithdrawIfUnreached(state);
        }

        node.KeepLogAfter(location.Archived);
    }

    private bool HasPassed(long? since, TimeSpan duration) => since is not { } start || time.GetElapsedTime(start) >= duration;

    /// <summary>
    /// The log must have the last entry of the newest backup, and all after it. Without a backup, it begins with the cluster.
    /// </summary>
    private long FirstNeeded(ClusterId id)
    {
        var catalog = location.Backups;
        return catalog.Find(id)?.Backups.FirstOrDefault(backup => catalog.CanRead(backup.Name))?.Index ?? long.MaxValue;
    }

    private async Task List(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var folder = LogFile.FolderOf(location.Name, state.Id);
        if (_auditedAt is null || (state.Leads && !_hasLed))
        {
            await location.Refresh(store, cancellation); // the leader before may have had another key
            await location.AddOrigin(store, state, cancellation);
        }

        if (HasPassed(_auditedAt, AuditEvery) || FirstNeeded(state.Id) < _knownFrom)
        {
            await Audit(store, state.Id, folder, cancellation);
            _auditedAt = time.GetTimestamp();
        }
        else if (!state.Leads || !_hasLed)
        {
            var after = location.Logs.MaxBy(file => file.First)?.ToString() ?? folder;
            location.Logs = [.. location.Logs.Union(await store.ListLog(folder, after, cancellation))];
        }
    }

    /// <summary>
    /// Lists the files after the newest backup again. If one is not listed, lists all, because some servers leave files out.
    /// </summary>
    private async Task Audit(IBackupStore store, ClusterId id, string folder, CancellationToken cancellation)
    {
        var needed = FirstNeeded(id);
        var known = location.Logs;
        if (known.Count > 0 && needed >= _knownFrom)
        {
            var listed = await store.ListLog(folder, LogFile.PrefixOf(location.Name, id, known.Min(file => file.First)), cancellation);
            if (!known.Except(listed).Any())
            {
                location.Logs = listed;
                return;
            }
        }

        location.Logs = await store.ListLog(folder, folder, cancellation);
        _knownFrom = 0;
        var records = location.Backups.Listing.Records.Where(record => record.Id == id).ToList();
        var last = location.Logs.Max(file => (long?)file.Last.Index);
        if (_auditedAt is null)
        {
            location.Archived = last ?? records.OfType<OriginRecord>().FirstOrDefault()?.Shared.Index ?? 0;
        }

        var written = known.Concat(location.Logs).Select(file => file.Last.Index)
            .Concat(records.OfType<LogRecord>().Select(record => record.First));
        var missing = needed == long.MaxValue ? long.MaxValue : FirstMissing(needed + 1).Index;
        _lostAt = written.Any(index => index >= missing) ? missing : _lostAt;
    }

    /// <summary>The first index from the given one on that no file has, and the file that comes after it, if any.</summary>
    private (long Index, LogFile? Later) FirstMissing(long index)
    {
        foreach (var file in location.Logs.OrderBy(file => file.First))
        {
            if (file.First > index)
            {
                return (index, file);
            }

            index = Math.Max(index, file.Last.Index + 1);
        }

        return (index, null);
    }

    /// <summary>Writes the entries that are in no file, as far as the node's log has them.</summary>
    /// <param name="overdue">No file is begun after this index, unless it fills a gap. The leader may still write it.</param>
    private async Task Write(IBackupStore store, BackupNodeState state, BackupKey key, long overdue, CancellationToken cancellation)
    {
        var from = Math.Min(location.Archived + 1, FirstNeeded(state.Id));
        while (true)
        {
            var (first, later) = FirstMissing(from);
            location.Archived = first - 1;
            if (first > state.Applied || (later is null && first > overdue))
            {
                return;
            }

            var last = Math.Min(state.Applied, later?.First - 1 ?? long.MaxValue);
            var copy = await node.CopyLog(first, last, key, cancellation);
            var isStored = copy is not null && await Store(store, state, key, copy, fillsGap: later is not null, cancellation);
            from = (isStored ? copy!.Last.Index : last) + 1;
        }
    }

    /// <returns>False if the file would fill a gap among files with another key. A backup closes that gap.</returns>
    private async Task<bool> Store(
        IBackupStore store, BackupNodeState state, BackupKey key, PreparedLog copy, bool fillsGap, CancellationToken cancellation)
    {
        // A record names the key of all files after it, so none is written for a gap.
        var recordedKey = location.Backups.Find(state.Id)?.KeyOfLog(copy.First);
        if (fillsGap && (recordedKey ?? key.Fingerprint) != key.Fingerprint)
        {
            return false;
        }

        if (!fillsGap && recordedKey != key.Fingerprint)
        {
            await location.AddOrigin(store, state, cancellation);
            await location.Add(store, new LogRecord(location.Name, state.Id, copy.First, key.Fingerprint), cancellation);
        }

        var file = new LogFile(location.Name, state.Id, copy.First, copy.Last, copy.At, key.Secret is not null);
        await store.AddSmall(file, copy.Content, cancellation);
        location.Logs = [.. location.Logs, file];
        return true;
    }

    /// <summary>Asks the planner how far a restore would get.</summary>
    private void Report(BackupNodeState state, BackupKey key, AppliedAsOf polled)
    {
        var plan = location.Plan(state.Id, key);
        var reached = plan?.Reached.Index ?? -1;
        var isCloned = state.Leads && location.Logs.MaxBy(file => file.Last) is { } last && !node.HasApplied(last.Last);
        AppliedAsOf[] candidates = isCloned ? [] : [polled, _lastPolled, _restorable];
        _restorable = candidates.FirstOrDefault(one => one.AsOf is not null && one.Applied <= reached);
        _lastPolled = polled;
        node.ReportRestorable(_restorable.AsOf);

        var needed = FirstNeeded(state.Id);
        location.GapAt = plan?.Backup.Record.Id == state.Id && reached < location.Archived ? reached + 1 : 0;
        _lostAt = _lostAt > needed ? _lostAt : 0;
        node.Warn(GapTopic, isCloned ? ClonedWarning() : GapWarning());
        if (needed != long.MaxValue)
        {
            _knownFrom = Math.Max(_knownFrom, Math.Min(needed, location.Archived));
            location.Logs = [.. location.Logs.Where(file => file.Last.Index >= _knownFrom)];
        }
    }

    /// <summary>After a failure, files may be known to be lost that could not be written again, or the key may be new.</summary>
    private void WithdrawIfUnreached(BackupNodeState state)
    {
        if (!(location.Plan(state.Id, _key)?.Reached.Index >= _restorable.Applied))
        {
            _restorable = default;
            node.ReportRestorable(null);
        }
    }

    private string? GapWarning()
    {
        if (location.GapAt > 0)
        {
            return $"The log in {options.To} cannot be restored with this node's key from entry {location.GapAt} on: files are missing or "
                + "damaged, or have another key. A backup within an hour ends that. Check that nothing else removes files there, and that "
                + "all nodes have the same Backups:KeyFile.";
        }

        return _lostAt == 0 ? null
            : $"Log files have disappeared from {options.To}, from entry {_lostAt} on. This node has written them again. Check that "
                + "nothing else removes files there, such as a job that deletes *.log. This warning ends with the next backup.";
    }

    private string ClonedWarning() =>
        $"The log in {options.To} has entries under this cluster's id that this node does not have, so a restore could mix two histories. "
        + "Was its data directory copied, or put back from a copy? Then stop it, and give it an id of its own with 'recover --data'.";

    /// <summary>The node had applied all writes that were acknowledged until a time, and they end at or before this index.</summary>
    private readonly record struct AppliedAsOf(DateTime? AsOf, long Applied);
}
