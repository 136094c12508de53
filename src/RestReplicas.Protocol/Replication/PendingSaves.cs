namespace RestReplicas.Protocol;

/// <summary>
/// The saves in progress, and the last index up to which the log on disk equals the log in memory (PROTOCOL.md, What is on
/// disk). Removing entries lowers that index immediately. A save that was requested earlier cannot raise it past the removed
/// entries. Example: a save up to 9 is in progress when a conflict removes 7 and later. When the save completes, the saved index is
/// 6, although entries up to 9 were on disk for a moment.
/// </summary>
internal sealed class PendingSaves(long saved)
{
    private readonly Queue<Pending> _pending = new();
    private long _lastTicket;

    /// <summary>The last index up to which the log on disk equals the log in memory.</summary>
    public long SavedIndex { get; private set; } = saved;

    /// <summary>The ticket of the newest requested save.</summary>
    public long LastTicket => _lastTicket;

    /// <summary>The ticket of the newest completed save.</summary>
    public long CompletedTicket { get; private set; }

    /// <summary>The time when the oldest save in progress was requested; null if there is none.</summary>
    public TimeSpan? OldestSince => _pending.TryPeek(out var oldest) ? oldest.RequestedAt : null;

    public long Request(long? removeFrom, long lastIndex, TimeSpan now)
    {
        if (removeFrom is { } first)
        {
            SavedIndex = Math.Min(SavedIndex, first - 1);
            foreach (var save in _pending)
            {
                save.Through = Math.Min(save.Through, first - 1);
            }
        }

        _pending.Enqueue(new(++_lastTicket, now) { Through = lastIndex });
        return _lastTicket;
    }

    public void Complete(long ticket)
    {
        Ensure.That(ticket <= _lastTicket, "only requested saves complete");
        while (_pending.TryPeek(out var save) && save.Ticket <= ticket)
        {
            SavedIndex = Math.Max(SavedIndex, save.Through);
            CompletedTicket = save.Ticket;
            _pending.Dequeue();
        }
    }

    private sealed record Pending(long Ticket, TimeSpan RequestedAt)
    {
        public long Through { get; set; }
    }
}
