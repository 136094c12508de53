namespace RestReplicas.Protocol;

/// <summary>Followers: append the leader's entries, and look for a leader if they have none.</summary>
public sealed partial class Replica
{
    private static readonly TimeSpan AnnounceInterval = TimeSpan.FromSeconds(2);

    private TimeSpan _announceAt;
    private IReadOnlyList<NodeName> _knownPeers = [];

    /// <summary>The other node that leads in this term; null if none is known, or this node is no follower.</summary>
    private LeaderIdentity? KnownLeader => _contact?.Leader;

    /// <summary>Whether this node leads, or has recently heard another leader. Then it refuses candidates.</summary>
    private bool HasRecentLeader => _leader is not null || Silence < Options.ElectionSilence;

    /// <summary>
    /// The time since a leader's last message; the maximum value if there was none. This node's own leadership does not count.
    /// </summary>
    private TimeSpan Silence => _contact?.Silence ?? TimeSpan.MaxValue;

    // Step 5 of PROTOCOL.md, The life of a write: a follower stores the entries, and replies when they are on its disk.
    private void OnAppend(long correlation, AppendRequest append)
    {
        Ensure.That(_leader is null, "at most one leader per term");
        Ensure.That(KnownLeader is null || KnownLeader.Disk == append.Header.Disk, "one disk leads in a term");
        Follow(append);
        if (append.DigestMismatch is { } mismatch)
        {
            _local.Integrity.OnMismatch(mismatch);
        }

        FollowSnapshots(append);
        if (!Log.Contains(append.Previous))
        {
            Ensure.That(append.Previous.Index > _local.Commit, "what is committed here is in every later leader's log");
            var hint = Log.LastAtOrBelow(append.Previous);
            ReplyToAppend(correlation, _local.TermTicket, matched: false, () => hint);
            return;
        }

        var added = AppendNewEntries(append.Entries);
        var verified = append.Previous.Index + append.Entries.Count;
        _local.CommitThrough(Math.Min(append.Commit, verified));
        QuarantineReplacedDisk();
        if (append.Echo is { } echo)
        {
            _staleness.Offer(echo, append.Commit, _local.Applied);
        }

        // The reply to a heartbeat waits only until the term is saved. Otherwise a slow disk would look like a dead node. It still
        // acknowledges only what is on disk.
        var ticket = added || (append.Entries.Count > 0 && verified > Saves.SavedIndex) ? Saves.LastTicket : _local.TermTicket;
        ReplyToAppend(correlation, ticket, matched: true, () => _local.PositionAt(Math.Min(verified, Saves.SavedIndex)));
    }

    /// <summary>Takes the sender as leader, which ends all attempts to become leader.</summary>
    private void Follow(AppendRequest append)
    {
        // Step 6 of PROTOCOL.md, The life of a failover: the other nodes follow the new leader.
        if (_campaign is not null)
        {
            BecomeFollower(_local.Term, "another node leads in this term");
        }

        _contact = new(_local, append);
        _candidacy = new(_local);
        _lease.OnLeaderHeard(append.LeaseToken);
    }

    /// <summary>
    /// Appends the entries that the log lacks. Existing entries are removed only if one has another term, so late and duplicate
    /// messages do no harm. Example: the log has entries 1 to 5. A message with the same entries 2 and 3 changes nothing; one
    /// where entry 3 has another term replaces entries 3 to 5.
    /// </summary>
    /// <returns>Whether entries were appended.</returns>
    private bool AppendNewEntries(IReadOnlyList<Entry> entries)
    {
        var known = 0;
        while (known < entries.Count && Log.Contains(entries[known].Position))
        {
            known++;
        }

        if (known == entries.Count)
        {
            return false;
        }

        _local.Append(known == 0 ? entries : [.. entries.Skip(known)]);
        return true;
    }

    private void ReplyToAppend(long correlation, long ticket, bool matched, Func<Position> acknowledged) =>
        ReplyWhenSaved(ticket, correlation, () =>
        {
            var integrity = _local.Integrity;
            var state = new StateReport(
                _local.Applied, integrity.IsDamaged, _local.Machine.IsStorageLow, integrity.Digests.Mark, integrity.Digests.Latest);
            return new AppendResponse(Header, Wall, matched, acknowledged(), new(_local.Nonce, _local.Now), Options.Address, state)
            {
                Receiving = Receipt,
            };
        });

    /// <summary>
    /// Quarantines this disk if a committed configuration has removed it so that another one can replace it. The node then continues with a
    /// new disk (PROTOCOL.md, Members).
    /// </summary>
    private void QuarantineReplacedDisk()
    {
        if (_local.Configurations.Replaces(_local.Name, _local.Disk, _local.Commit))
        {
            _ended = true;
            Emit(new QuarantineDisk(
                "the cluster has replaced this disk, because it lost acknowledged entries or was offline for too long"));
        }
    }

    /// <summary>A node without a leader sends its address to all nodes that it knows, because any of them may lead or campaign.</summary>
    private void Announce()
    {
        if (HasRecentLeader || Clock < _announceAt || Clock - _local.StartedAt < Options.ElectionSilence)
        {
            return;
        }

        _announceAt = Clock + (AnnounceInterval / 2) + _local.Jitter.Next(AnnounceInterval / 2);
        var logged = _local.Configurations.InForce?.Voters.Select(voter => voter.Name) ?? [];
        foreach (var peer in Options.Voters.Union(logged).Union(_knownPeers).Where(peer => peer != _local.Name))
        {
            _local.Send(peer, new AnnounceRequest(Header, Options.Address));
        }
    }

    private void OnAnnounce(long correlation, Header sender)
    {
        if (sender.From != _local.Name)
        {
            _leader?.OnAnnounce(sender);
        }

        var leader = HasRecentLeader ? LeaderOfTerm : null;
        Emit(new Reply(correlation, new AnnounceResponse(Header, Wall, leader?.Name, leader?.Address)));
    }

    /// <summary>If the reply names the leader, announces this node to it immediately.</summary>
    private void OnAnnounceResponse(AnnounceResponse response)
    {
        if (response.Leader is { } leader && leader != response.Header.From && leader != _local.Name && !HasRecentLeader)
        {
            _local.Send(leader, new AnnounceRequest(Header, Options.Address));
        }
    }
}
