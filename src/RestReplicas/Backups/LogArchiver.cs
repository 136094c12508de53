using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// Writes the committed log beside the backups (<see cref="LogFile"/>), so that a disaster loses seconds of writes, not a day. The leader
/// writes without listing the files. The other nodes list the new files periodically, and write the entries that have been missing since
/// their previous listing. Every node regularly checks that the files after the newest backup are still there, and replaces lost ones.
/// </summary>
internal sealed class LogArchiver(BackupOptions options, IBackupNode node, KnownPlace place, TimeProvider time)
{
    public const string Topic = "log";

    private const string GapTopic = "log gap";

    /// <summary>The number of <see cref="BackupOptions.LogEvery"/> periods after which a follower lists the files again.</summary>
    private const int LookEvery = 6;

    private static readonly TimeSpan AuditEvery = TimeSpan.FromMinutes(50);

    /// <summary>The node knows all files that have this index, or a later one.</summary>
    private long _knownFrom;
    private long? _auditedAt;
    private long? _lookedAt;
    private bool _hasLed;
    private BackupKey _key = BackupKey.None;
    private Look _lastLook;
    private Look _restorable;

    /// <summary>The first index of a log file that has disappeared after the newest backup; 0 if none has.</summary>
    private long _lostAt;

    /// <param name="isLast">Whether the node stops. It then writes all that it has applied, also if it does not lead.</param>
    public async Task Poll(bool isLast, CancellationToken cancellation)
    {
        var now = time.GetUtcNow().UtcDateTime; // first, so that the state has every write that was acknowledged until then
        if (node.State is not { } state || !(state.Leads || isLast || HasPassed(_lookedAt, options.LogEvery * (LookEvery - 0.5))))
        {
            return;
        }

        var look = new Look(now - state.Staleness, state.Applied);
        _lookedAt = time.GetTimestamp();
        try
        {
            _key = node.ReadKey();
            using var store = node.OpenStore();
            await List(store, state, cancellation);
            _hasLed = state.Leads;
            await Write(store, state, _key, state.Leads || isLast ? state.Applied : _lastLook.Applied, cancellation);
            Report(state, _key, look);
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

        node.KeepLogAfter(place.Archived);
    }

    private bool HasPassed(long? since, TimeSpan duration) => since is not { } start || time.GetElapsedTime(start) >= duration;

    /// <summary>
    /// The log must have the last entry of the newest backup, and all after it. Without a backup, it begins with the cluster.
    /// </summary>
    private long FirstNeeded(ClusterId id)
    {
        var catalog = place.Backups;
        return catalog.Find(id)?.Backups.FirstOrDefault(backup => catalog.CanRead(backup.Name))?.Index ?? long.MaxValue;
    }

    private async Task List(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var folder = LogFile.FolderOf(place.Name, state.Id);
        if (_auditedAt is null || (state.Leads && !_hasLed))
        {
            await place.Survey(store, cancellation); // the leader before may have had another key
            await place.AddOrigin(store, state, cancellation);
        }

        if (HasPassed(_auditedAt, AuditEvery) || FirstNeeded(state.Id) < _knownFrom)
        {
            await Audit(store, state.Id, folder, cancellation);
            _auditedAt = time.GetTimestamp();
        }
        else if (!state.Leads || !_hasLed)
        {
            var after = place.Logs.MaxBy(file => file.First)?.ToString() ?? folder;
            place.Logs = [.. place.Logs.Union(await store.ListLog(folder, after, cancellation))];
        }
    }

    /// <summary>
    /// Lists the files after the newest backup again. If one is not listed, lists all, because some servers leave files out.
    /// </summary>
    private async Task Audit(IBackupStore store, ClusterId id, string folder, CancellationToken cancellation)
    {
        var needed = FirstNeeded(id);
        var known = place.Logs;
        if (known.Count > 0 && needed >= _knownFrom)
        {
            var listed = await store.ListLog(folder, LogFile.PrefixOf(place.Name, id, known.Min(file => file.First)), cancellation);
            if (!known.Except(listed).Any())
            {
                place.Logs = listed;
                return;
            }
        }

        place.Logs = await store.ListLog(folder, folder, cancellation);
        _knownFrom = 0;
        var records = place.Backups.Listing.Records.Where(record => record.Id == id).ToList();
        var last = place.Logs.Max(file => (long?)file.Last.Index);
        if (_auditedAt is null)
        {
            place.Archived = last ?? records.OfType<OriginRecord>().FirstOrDefault()?.Shared.Index ?? 0;
        }

        var written = known.Concat(place.Logs).Select(file => file.Last.Index)
            .Concat(records.OfType<LogRecord>().Select(record => record.First));
        var missing = needed == long.MaxValue ? long.MaxValue : FirstMissing(needed + 1).Index;
        _lostAt = written.Any(index => index >= missing) ? missing : _lostAt;
    }

    /// <summary>The first index from the given one on that no file has, and the file that comes after it, if any.</summary>
    private (long Index, LogFile? Later) FirstMissing(long index)
    {
        foreach (var file in place.Logs.OrderBy(file => file.First))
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
        var from = Math.Min(place.Archived + 1, FirstNeeded(state.Id));
        while (true)
        {
            var (first, later) = FirstMissing(from);
            place.Archived = first - 1;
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
        var recordedKey = place.Backups.Find(state.Id)?.KeyOfLog(copy.First);
        if (fillsGap && (recordedKey ?? key.Fingerprint) != key.Fingerprint)
        {
            return false;
        }

        if (!fillsGap && recordedKey != key.Fingerprint)
        {
            await place.AddOrigin(store, state, cancellation);
            await place.Add(store, new LogRecord(place.Name, state.Id, copy.First, key.Fingerprint), cancellation);
        }

        var file = new LogFile(place.Name, state.Id, copy.First, copy.Last, copy.At, key.Secret is not null);
        await store.AddSmall(file, copy.Content, cancellation);
        place.Logs = [.. place.Logs, file];
        return true;
    }

    /// <summary>Asks the planner how far a restore would get.</summary>
    private void Report(BackupNodeState state, BackupKey key, Look look)
    {
        var plan = place.Plan(state.Id, key);
        var reached = plan?.Reached.Index ?? -1;
        var isCloned = state.Leads && place.Logs.MaxBy(file => file.Last) is { } last && !node.HasApplied(last.Last);
        Look[] looks = isCloned ? [] : [look, _lastLook, _restorable];
        _restorable = looks.FirstOrDefault(one => one.AsOf is not null && one.Applied <= reached);
        _lastLook = look;
        node.ReportRestorable(_restorable.AsOf);

        var needed = FirstNeeded(state.Id);
        place.GapAt = plan?.Backup.Record.Id == state.Id && reached < place.Archived ? reached + 1 : 0;
        _lostAt = _lostAt > needed ? _lostAt : 0;
        node.Warn(GapTopic, isCloned ? ClonedWarning() : GapWarning());
        if (needed != long.MaxValue)
        {
            _knownFrom = Math.Max(_knownFrom, Math.Min(needed, place.Archived));
            place.Logs = [.. place.Logs.Where(file => file.Last.Index >= _knownFrom)];
        }
    }

    /// <summary>After a failure, files may be known to be lost that could not be written again, or the key may be new.</summary>
    private void WithdrawIfUnreached(BackupNodeState state)
    {
        if (!(place.Plan(state.Id, _key)?.Reached.Index >= _restorable.Applied))
        {
            _restorable = default;
            node.ReportRestorable(null);
        }
    }

    private string? GapWarning()
    {
        if (place.GapAt > 0)
        {
            return $"The log in {options.To} cannot be restored with this node's key from entry {place.GapAt} on: files are missing or "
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
    private readonly record struct Look(DateTime? AsOf, long Applied);
}
