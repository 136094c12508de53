using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Archiving;

/// <summary>Reports up to which time a restore with this node's key has all writes, and warns of gaps in the archived log.</summary>
internal sealed class RestorableReporter(BackupOptions options, IBackupNode node, LocationCache location, TimeProvider time)
{
    /// <summary>The time in which an operator changes the key on all nodes, and they notice it and make a backup with it.</summary>
    private static readonly TimeSpan KeyChangeTime = TimeSpan.FromMinutes(15);

    private AppliedAsOf _restorable;
    private long? _keysDifferSince;

    /// <summary>The node's state at its last successful poll.</summary>
    public AppliedAsOf LastPolled { get; private set; }

    /// <summary>The first index of a log file that has disappeared after the newest backup; 0 if none has.</summary>
    public long LostAt { get; set; }

    /// <summary>Asks the planner how far a restore would get.</summary>
    public void Report(ClusterId id, BackupKey key, AppliedAsOf polled)
    {
        var plan = location.Plan(id, key);
        var reached = plan?.Reached.Index ?? -1;
        AppliedAsOf[] candidates = [polled, LastPolled, _restorable];
        _restorable = candidates.FirstOrDefault(one => one.AsOf is not null && one.Applied <= reached);
        LastPolled = polled;
        node.ReportRestorable(_restorable.AsOf);

        location.GapAt = plan?.Backup.Record.Id == id && reached < location.Archived ? reached + 1 : 0;
        _keysDifferSince = IsGapOfKeys(id, key) ? _keysDifferSince ?? time.GetTimestamp() : null;
        node.Warn(Topics.LogGap, Warning());
    }

    /// <summary>After a failure, files may be known to be lost that could not be written again, or the key may be new.</summary>
    public void WithdrawIfUnreached(ClusterId id, BackupKey key)
    {
        if (location.Plan(id, key) is not { } plan || plan.Reached.Index < _restorable.Applied)
        {
            _restorable = default;
            node.ReportRestorable(null);
        }
    }

    /// <summary>Whether the log file at the gap has another key, or the newest backup, before which the node forgets the files.</summary>
    private bool IsGapOfKeys(ClusterId id, BackupKey key)
    {
        if (location.GapAt == 0 || location.Backups.Find(id) is not { Backups: [var newest, ..] } own)
        {
            return false;
        }

        return newest.Record.Key != key.Fingerprint
            || location.Logs.Any(file => file.Covers(location.GapAt) && own.HasOtherKey(file, key.Fingerprint));
    }

    private Diagnostic? Warning()
    {
        var isKeyChanging = _keysDifferSince is { } since && time.GetElapsedTime(since) < KeyChangeTime;
        if (location.GapAt > 0 && !isKeyChanging)
        {
            return new(
                $"The log in {options.To} cannot be restored with this node's key from entry {location.GapAt} on: files are missing or "
                + "damaged, or have another key.",
                "A backup within an hour ends that. Check that nothing else removes files there, and that all nodes have the same "
                + "Backups:KeyFile.");
        }

        return LostAt == 0 ? null : new(
            $"Log files have disappeared from {options.To}, from entry {LostAt} on.",
            "This node has written them again. Check that nothing else removes files there, such as a job that deletes *.log. "
            + "This warning ends with the next backup.");
    }
}

/// <summary>The node had applied all writes that were acknowledged until a time, and they end at or before this index.</summary>
/// <param name="AsOf">Null if that time is unknown.</param>
internal readonly record struct AppliedAsOf(DateTime? AsOf, long Applied);
