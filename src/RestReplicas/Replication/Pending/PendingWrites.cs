using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Writes that wait for their result: first queued, then in the log. This class decides what a client is told (PROTOCOL.md,
/// Staying leader). It reports a write as applied only if it was, and as lost only if that is certain. Owned by the loop.
/// </summary>
internal sealed class PendingWrites(NodeName self, DiskId disk, WriteInbox inbox)
{
    private readonly WriteQueue _queued = new();

    /// <summary>
    /// The writes in the log, in the order in which they were proposed. A completed write is removed once it is the first.
    /// </summary>
    private readonly Queue<PendingWrite> _proposed = new();

    /// <summary>Writes with <c>acks=leader</c> that are not known to be on this disk yet, by index.</summary>
    private readonly Queue<PendingWrite> _awaitingLeaderSave = new();

    /// <summary>Applied writes with <c>acks=all</c> that are not known to be on every voter's disk yet, by index.</summary>
    private readonly Queue<PendingWrite> _awaitingAllAcks = new();
    private readonly List<PendingRequest<WriteResult>> _completed = [];

    /// <summary>This node's disk. It changes when a damaged disk is quarantined and replaced.</summary>
    public DiskId Disk { get; set; } = disk;

    public int QueuedCount => _queued.Count;

    /// <summary>The number of writes that are in the log and not completed.</summary>
    public int ProposedCount { get; private set; }

    /// <summary>Whether writes with <c>acks=leader</c> are queued.</summary>
    public bool HasLeaderAckWrites => _queued.HasLeaderAckWrites;

    public bool IsEmpty => _queued.Count == 0 && ProposedCount == 0;

    public WriteAdmission Admission => _queued.Admission;

    public void Queue(PendingWrite write) => _queued.Add(write);

    /// <summary>Dequeues the next proposal, which may be empty. Writes that have timed out are completed, and not returned.</summary>
    public List<PendingWrite> DequeueBatch(int maxBytes, TimeSpan now) =>
        _queued.TakeBatch(maxBytes, now, timedOut: write => Complete(write, TooSlow(write)));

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
        if (_queued.Count > 0)
        {
            NotProposed(_queued.TakeExpired(TimeSpan.MaxValue));
        }
    }

    /// <summary>
    /// Step 8: an entry was applied. Entries are applied in order, and terms never decrease along the log. So the entry decides every
    /// waiting write with an index up to its own, or with an earlier term: the write is this entry, or is lost.
    /// </summary>
    public void Applied(AppliedEntry entry, ReplicaView view)
    {
        while (_proposed.TryPeek(out var write))
        {
            var position = write.Position!.Value;
            var isDecided = position.Index <= entry.Position.Index || position.Term < entry.Position.Term;
            if (!isDecided)
            {
                break;
            }

            _proposed.Dequeue();
            if (position == entry.Position)
            {
                Applied(write, entry.Outcome, view);
            }
            else
            {
                Complete(write, new WriteResult.Lost(position));
            }
        }
    }

    /// <summary>Returns the positions of the writes that are in the log, and not applied.</summary>
    public List<Position> ListProposed() => [.. _proposed.Select(write => write.Position!.Value)];

    /// <summary>
    /// Completes writes after a restart of the replica: entries up to <paramref name="applied"/> may have been applied without a report, so
    /// their outcomes are looked up in the database.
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
    /// Completes writes with <c>acks=leader</c> that are on this disk now, and writes with <c>acks=all</c> that are on every voter's disk.
    /// Writes with <c>acks=all</c> are also completed when this node no longer leads.
    /// </summary>
    public void CompleteReady(ReplicaView view)
    {
        while (_awaitingLeaderSave.TryPeek(out var write))
        {
            var awaitsSave = !write.IsSettled && IsOfThisTerm(write, view);
            if (awaitsSave && view.Saved < write.Position!.Value.Index)
            {
                break;
            }

            _awaitingLeaderSave.Dequeue();
            if (awaitsSave)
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
        foreach (var write in _queued.TakeExpired(now))
        {
            Complete(write, view.Serving ? TooSlow(write) : new WriteResult.NotLeader());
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
            write.UntilApplied?.Dispose();
        }
        else
        {
            Complete(write, ResultOf(write, count));
        }
    }

    private static WriteResult.TooSlow TooSlow(PendingWrite write) => new() { WasHeld = write.WasHeld };

    private static bool IsOfThisTerm(PendingWrite write, ReplicaView view) =>
        view.Role == Role.Leader && view.Term == write.Position!.Value.Term;

    private static WriteResult ResultOf(PendingWrite write, AckCount count)
    {
        var position = write.Position!.Value;
        return write.Acks switch
        {
            Acks.Leader => new WriteResult.Accepted(position, count.Acks, count.Voters),
            Acks.All when !count.All => new WriteResult.AcksIncomplete(position, write.Outcome!, count.Acks, count.Voters),
            _ => new WriteResult.Applied(position, write.Outcome!, count.Acks, count.Voters),
        };
    }

    /// <summary>
    /// Counts the voters that are known to have a write on disk. A node that does not lead knows only about its own disk, and that a
    /// majority has every applied write.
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
            var follower = view.Followers[i];
            if (follower.Counts && follower.Match >= index)
            {
                acks++;
            }
        }

        if (write.Outcome is not null)
        {
            acks = Math.Max(acks, configuration.Majority);
        }

        return new AckCount(acks, configuration.Voters.Count);
    }

    private void Complete(PendingWrite write, WriteResult result)
    {
        if (!write.IsSettled)
        {
            write.Result = result;
            write.Basis = null;
            if (write.Position is not null)
            {
                ProposedCount--;
            }

            inbox.Completed();
            _completed.Add(write);
        }
    }

    private readonly record struct AckCount(int Acks, int Voters)
    {
        public bool All => Acks >= Voters;
    }
}
