namespace RestReplicas.Protocol;

/// <summary>Decides when each follower gets new entries and a new commit index (PROTOCOL.md, Replicating).</summary>
internal sealed partial class Leader
{
    private readonly WriteRate _writeRate;

    /// <summary>The time when the first delayed message is due; null if none is delayed.</summary>
    public TimeSpan? DelayedUntil
    {
        get
        {
            TimeSpan? first = null;
            foreach (var follower in Followers.All)
            {
                if (first is null || follower.DelayedUntil < first)
                {
                    first = follower.DelayedUntil;
                }
            }

            return first;
        }
    }

    /// <summary>
    /// Sends the entries and the commit index that a follower lacks. While the write rate is high, a message that nobody waits for is
    /// delayed, so that it carries more, or a batch makes it unnecessary.
    /// </summary>
    private void SendChanges(Progress follower)
    {
        var hasEntries = HasEntriesFor(follower);
        if (!hasEntries && HasCommitIndex(follower))
        {
            follower.DelayedUntil = null;
            return;
        }

        if (_writeRate.IsHigh(_local.Clock) && !(hasEntries && AreEntriesAwaited(follower)))
        {
            follower.DelayedUntil ??= _local.Clock + Options.MessageDelay;
            if (_local.Clock < follower.DelayedUntil)
            {
                return;
            }
        }

        follower.DelayedUntil = null;
        if (hasEntries || CanStreamCommitIndex(follower))
        {
            SendBatch(follower);
        }
        else
        {
            SendHeartbeat(follower, MessageKind.ExtraHeartbeat);
        }
    }

    /// <summary>
    /// Whether there are entries that can be sent now. A follower low on storage gets no entries while a majority has space, and a follower
    /// that is behind gets no entries while a majority keeps up. A follower that cannot read the log's level never gets any.
    /// </summary>
    private bool HasEntriesFor(Progress follower) =>
        !follower.IsPaused
        && HasUnsent(follower)
        && !IsSpared(follower)
        && (!follower.Report.Low || IsStorageFull)
        && Followers.CanRead(follower);

    private bool HasUnsent(Progress follower) => follower.NextToSend <= Log.LastIndex;

    /// <summary>
    /// Whether the follower's next entry is required, or the follower is one of the fastest that a majority needs (<em>thrifty</em>:
    /// Moraru et al., There Is More Consensus in Egalitarian Parliaments, SOSP 2013). If one of those fails, another soon takes its place.
    /// </summary>
    private bool AreEntriesAwaited(Progress follower) =>
        follower.NextToSend <= follower.RequiredIndex
        || Followers.All.Count(f => Followers.Counts(f) && f.IsAheadOf(follower)) < Followers.Required;

    /// <summary>Whether a message with the current commit index was sent to the follower, or a batch will soon bring it.</summary>
    private bool HasCommitIndex(Progress follower) =>
        (follower.HasBatchInFlight && HasUnsent(follower))
        || follower.SentCommit >= (CanStreamCommitIndex(follower) ? _local.Commit : Math.Min(_local.Commit, follower.Match));

    /// <summary>
    /// Whether an empty batch can bring the commit index. It stays behind the follower's entries. A heartbeat may overtake them, so it
    /// commits only those that the follower has acknowledged.
    /// </summary>
    private bool CanStreamCommitIndex(Progress follower) => follower.TakesEmptyBatch && !follower.IsPaused && !HasUnsent(follower);

    private void SendBatch(Progress follower)
    {
        var request = AppendRequestTo(follower, previous: follower.NextToSend - 1, offer: null, mismatch: null);
        if (!HasUnsent(follower))
        {
            request = request with { KeepAfter = KeepAfterFor(follower) }; // a follower takes an empty batch for a heartbeat
        }

        var sequence = _local.Send(follower.Name, request, through: Log.LastIndex, follows: follower.HasBatchInFlight);
        follower.Sent(sequence, MessageKind.Batch, _local.Now, commit: _local.Commit);

        // If the node cuts the batch short, or the batch fails, its entries are not delayed a second time.
        follower.RequiredIndex = Log.LastIndex;
    }

    private void SendHeartbeat(Progress follower, MessageKind kind)
    {
        if (follower.CanSend(kind))
        {
            var request = AppendRequestTo(follower, previous: follower.Match, OfferTo(follower), follower.DigestMismatch);
            var sequence = _local.Send(follower.Name, request with { KeepAfter = KeepAfterFor(follower) });
            follower.Sent(sequence, kind, _local.Now, commit: Math.Min(_local.Commit, follower.Match));
        }
    }

    private long? KeepAfterFor(Progress follower) => Configuration.Find(follower.Name) is null ? null : Retention.KeepAfter;

    /// <summary>
    /// Builds an append request. A message has an echo only if this node is serving, because its commit index must cover all acknowledged
    /// writes (PROTOCOL.md, Reading).
    /// </summary>
    private AppendRequest AppendRequestTo(Progress follower, long previous, SnapshotOffer? offer, StateDigest? mismatch)
    {
        var quorumAge = Followers.QuorumReading is { } reading ? _local.Now.Since(reading) : null;
        Echo? echo = Serving && quorumAge is { } age && follower.Stamp is { } stamp ? new(stamp, age) : null;
        var position = _local.PositionAt(previous);
        return new(_local.Header, Options.Address, position, [], _local.Commit, echo, _lease.Token, offer, mismatch, _announcedIdle);
    }
}
