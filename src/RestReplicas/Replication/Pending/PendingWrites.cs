using RestReplicas.Storage;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Writes that wait for their result: first queued, then in the log. This class decides what a client is told (PROTOCOL.md,
/// Staying leader). It reports a write as applied only if it was, and as lost only if that is certain. Owned by the loop.
/// </summary>
internal sealed class PendingWrites(NodeName self, DiskId disk, WriteInbox inbox)
{
    private readonly Queue<PendingWrite> _queued = new();

    /// <summary>The writes in the log, in the order in which they were proposed. A completed write is removed once it is the first.</summary>
    private readonly Queue<PendingWrite> _proposed = new();

    /// <summary>Writes with <c>acks=leader</c> that are not known to be on this disk yet, by index.</summary>
    private readonly Queue<PendingWrite> _awaitingLeaderSave = new();

    /// <summary>Applied writes with <c>acks=all</c> that are not known to be on every voter's disk yet, by index.</summary>
    private readonly Queue<PendingWrite> _awaitingAllAcks = new();
    private readonly List<PendingRequest<WriteResult>> _completed = [];
    private int _leaderAckCount;

    /// <summary>This node's disk. It changes when a damaged disk is quarantined and replaced.</summary>
    public DiskId Disk { get; set; } = disk;

    public int QueuedCount => _queued.Count;

    /// <summary>The number of writes that are in the log and not completed.</summary>
    public int ProposedCount { get; private set; }

    /// <summary>Whether writes with <c>acks=leader</c> are queued. They are proposed immediately, because their clients do not wait for other nodes.</summary>
    public bool HasLeaderAckWrites => _leaderAckCount > 0;

    public bool IsEmpty => _queued.Count == 0 && ProposedCount == 0;

    public void Queue(PendingWrite write)
    {
        _queued.Enqueue(write);
        _leaderAckCount += write.Acks == Acks.Leader ? 1 : 0;
    }

    /// <summary>Dequeues as many of the oldest writes as fit, but at least one. Writes that have timed out are completed, and not returned.</summary>
    public List<PendingWrite> DequeueBatch(int maxBytes, TimeSpan now)
    {
        var batch = new List<PendingWrite>();
        var bytes = 0L;
        while (_queued.TryPeek(out var write))
        {
            if (now >= write.Deadline)
            {
                Complete(Dequeue(), new WriteResult.TooSlow());
                continue;
            }

            bytes += write.Payload.Length;
            if (bytes > maxBytes && batch.Count > 0)
            {
                break;
            }

            batch.Add(Dequeue());
        }

        return batch;
    }

    /// <summary>Records that the batch is in the log, from this position on.</summary>
    public void Proposed(List<PendingWrite> batch, Position first)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            var write = batch[i];
            write.Position = first with { Index = first.Index + i };
            _proposed.Enqueue(write);
            if (write.Acks == Acks.Leader)
            {
                _awaitingLeaderSave.Enqueue(write);
            }
        }

        ProposedCount += batch.Count;
    }

    /// <summary>Refuses the batch. It is not in the log, so it had no effect.</summary>
    public void NotProposed(List<PendingWrite> batch) => batch.ForEach(write => Complete(write, new WriteResult.NotLeader()));

    /// <summary>Refuses all queued writes. They are not in the log, so they had no effect.</summary>
    public void RefuseQueued()
    {
        while (_queued.Count > 0)
        {
            Complete(Dequeue(), new WriteResult.NotLeader());
        }
    }

    /// <summary>
    /// Step 8: an entry was applied. Entries are applied in order, and terms never decrease along the log. So a waiting write with an index up to
    /// this one, or with an earlier term, is this entry or is lost.
    /// </summary>
    public void Applied(AppliedEntry entry, ReplicaView view)
    {
        while (_proposed.TryPeek(out var write) && (write.Position!.Value.Index <= entry.Position.Index || write.Position.Value.Term < entry.Position.Term))
        {
            _proposed.Dequeue();
            if (write.Position == entry.Position)
            {
                Applied(write, entry.Outcome, view);
            }
            else
            {
                Complete(write, new WriteResult.Lost(write.Position!.Value));
            }
        }
    }

    /// <summary>
    /// Completes writes after a restart of the replica: entries up to <paramref name="applied"/> may have been applied without a report, so their
    /// outcomes are looked up in the database.
    /// </summary>
    public void Resolve(long applied, Func<Position, PositionState> find, ReplicaView view)
    {
        for (var left = _proposed.Count; left > 0; left--)
        {
            var write = _proposed.Dequeue();
            var position = write.Position!.Value;
            if (position.Index > applied)
            {
                _proposed.Enqueue(write);
                continue;
            }

            var state = find(position);
            if (state is PositionState.Committed(var outcome))
            {
                Applied(write, outcome, view);
            }
            else
            {
                Complete(write, state is PositionState.Lost ? new WriteResult.Lost(position) : new WriteResult.Unknown(position));
            }
        }
    }

    /// <summary>
    /// Completes writes with <c>acks=leader</c> that are on this disk now, and writes with <c>acks=all</c> that are on every voter's disk. The latter
    /// are also completed when this node no longer leads.
    /// </summary>
    public void CompleteReady(ReplicaView view)
    {
        while (_awaitingLeaderSave.TryPeek(out var write) && (write.IsSettled || !IsOfThisTerm(write, view) || view.Saved >= write.Position!.Value.Index))
        {
            _awaitingLeaderSave.Dequeue();
            if (!write.IsSettled && IsOfThisTerm(write, view))
            {
                Complete(write, ResultOf(write, CountAcks(write, view)));
            }
        }

        while (_awaitingAllAcks.TryPeek(out var write))
        {
            var count = CountAcks(write, view);
            if (!write.IsSettled && !count.All && view.Role == Role.Leader)
            {
                break;
            }

            _awaitingAllAcks.Dequeue();
            Complete(write, ResultOf(write, count));
        }
    }

    /// <summary>Completes the writes that have timed out.</summary>
    public void Expire(ReplicaView view, TimeSpan now)
    {
        for (var left = _queued.Count; left > 0; left--)
        {
            var write = Dequeue();
            if (now >= write.Deadline)
            {
                Complete(write, view.Serving ? new WriteResult.TooSlow() : new WriteResult.NotLeader());
            }
            else
            {
                Queue(write);
            }
        }

        foreach (var write in _proposed)
        {
            if (now >= write.Deadline && !write.IsSettled)
            {
                Complete(write, new WriteResult.Unknown(write.Position));
            }
        }

        while (_proposed.TryPeek(out var first) && first.IsSettled)
        {
            _proposed.Dequeue();
        }

        foreach (var write in _awaitingAllAcks.Where(w => now >= w.Deadline))
        {
            Complete(write, ResultOf(write, CountAcks(write, view)));
        }
    }

    /// <summary>Refuses the writes after this index, for which the disk had no space. They must not have been sent to any node.</summary>
    public void RefuseUnsaved(long saved)
    {
        foreach (var write in _proposed.Where(write => write.Position!.Value.Index > saved))
        {
            Complete(write, new WriteResult.StorageFull());
        }
    }

    /// <summary>Completes the writes in the log, because this node cannot apply them until its disk has space. Other nodes may.</summary>
    public void GiveUpProposed()
    {
        while (_proposed.TryDequeue(out var write))
        {
            Complete(write, new WriteResult.Unknown(write.Position) { IsDiskFull = true });
        }
    }

    /// <summary>Completes everything, because the node stops.</summary>
    public void CompleteAll(ReplicaView view)
    {
        RefuseQueued();
        Expire(view, TimeSpan.MaxValue);
        Notify();
    }

    /// <summary>Passes the results to the clients. Call this only after publishing the status that the results rely on.</summary>
    public void Notify() => PendingWrite.Notify(_completed);

    private void Applied(PendingWrite write, Outcome? outcome, ReplicaView view)
    {
        Ensure.That(outcome is not null, "an applied command has an outcome");
        write.Outcome = outcome;
        var count = CountAcks(write, view);
        if (write.Acks == Acks.All && !count.All)
        {
            _awaitingAllAcks.Enqueue(write);
        }
        else
        {
            Complete(write, ResultOf(write, count));
        }
    }

    private static bool IsOfThisTerm(PendingWrite write, ReplicaView view) =>
        view.Role == Role.Leader && view.Term == write.Position!.Value.Term;

    private static WriteResult ResultOf(PendingWrite write, AckCount count) =>
        write.Acks == Acks.Leader ? new WriteResult.Accepted(write.Position!.Value, count.Acks, count.Voters)
        : write.Acks == Acks.All && !count.All ? new WriteResult.AcksIncomplete(write.Position!.Value, write.Outcome!, count.Acks, count.Voters)
        : new WriteResult.Applied(write.Position!.Value, write.Outcome!, count.Acks, count.Voters);

    /// <summary>
    /// Counts the voters that are known to have a write on disk. A node that does not lead knows only about its own disk, and that a majority has
    /// every applied write.
    /// </summary>
    private AckCount CountAcks(PendingWrite write, ReplicaView view)
    {
        if (view.Configuration is not { } configuration)
        {
            return default;
        }

        var index = write.Position!.Value.Index;
        var acks = configuration.Names(self, Disk) && view.Saved >= index ? 1 : 0;
        for (var i = 0; i < view.Followers.Count; i++)
        {
            acks += view.Followers[i].Counts && view.Followers[i].Match >= index ? 1 : 0;
        }

        return new(write.Outcome is null ? acks : Math.Max(acks, configuration.Majority), configuration.Voters.Count);
    }

    private PendingWrite Dequeue()
    {
        var write = _queued.Dequeue();
        _leaderAckCount -= write.Acks == Acks.Leader ? 1 : 0;
        return write;
    }

    private void Complete(PendingWrite write, WriteResult result)
    {
        if (!write.IsSettled)
        {
            write.Result = result;
            ProposedCount -= write.Position is null ? 0 : 1;
            inbox.Completed();
            _completed.Add(write);
        }
    }

    private readonly record struct AckCount(int Acks, int Voters)
    {
        public bool All => Acks >= Voters;
    }
}
