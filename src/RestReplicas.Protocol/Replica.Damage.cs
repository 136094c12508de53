namespace RestReplicas.Protocol;

/// <summary>
/// Damaged state (PROTOCOL.md, Damage). The leader compares the digests of all nodes. The digest of a majority is correct, and
/// snapshots repair the other nodes. A repaired node keeps its log, term, vote and disk id, because its peers rely on them.
/// </summary>
public sealed partial class Replica
{
    private readonly RecentDigests _digests;
    private string? _damaged;
    private long _verifiedIndex;
    private long? _disputedIndex;

    /// <summary>On the leader: the damaged follower to repair now. There is one at a time.</summary>
    private Progress? FollowerToRepair => _followers.Values.FirstOrDefault(f => f.Damaged && IsRecent(f));

    private StateReport Report => new(_applied, _damaged is not null, StorageLow, _digests.Mark, _digests.Latest);

    private void RecordDigests(IReadOnlyList<StateDigest> digests)
    {
        foreach (var digest in _damaged is null ? digests : [])
        {
            _digests.Add(digest);
        }
    }

    /// <summary>
    /// Marks the state as damaged: it is no longer read or changed. This node still votes and acknowledges entries. If it leads, it steps down once
    /// another node can take over.
    /// </summary>
    private void BecomeDamaged(string why)
    {
        if (_damaged is null)
        {
            _damaged = why;
            _verifiedIndex = 0;
            _digests.Clear();
            Emit(new MarkDamaged(why));
        }
    }

    /// <summary>
    /// Compares the digests of all nodes with that of a majority of the voters, at the indexes that a follower has reported. Two different digests
    /// alone do not show which state is damaged.
    /// </summary>
    private void CompareDigests(Progress reporter)
    {
        if (_damaged is not null || reporter.Damaged)
        {
            return;
        }

        foreach (var (index, digest) in reporter.Reported)
        {
            var own = _digests.At(index);
            if (own == digest && index <= _verifiedIndex && reporter.DigestMismatch is null)
            {
                continue; // already verified, and unchanged
            }

            if (MajorityDigestAt(index) is not { } majority)
            {
                _disputedIndex = own?.Version == digest.Version && own != digest ? index : _disputedIndex;
                continue;
            }

            if (own == majority)
            {
                _verifiedIndex = Math.Max(_verifiedIndex, index);
                _disputedIndex = _disputedIndex <= index ? null : _disputedIndex;
            }
            else if (own?.Version == majority.Version)
            {
                BecomeDamaged($"a majority has another state at index {index}");
                return;
            }

            foreach (var follower in _followers.Values)
            {
                follower.Compare(index, majority);
            }
        }
    }

    /// <summary>The digest that a majority of the voters has at an index; null if there is none.</summary>
    private Digest? MajorityDigestAt(long index)
    {
        var configuration = _configurations.InForce!;
        var digests = configuration.Voters.Select(v =>
            IsSelf(v) ? _digests.At(index)
            : _followers.TryGetValue(v.Name, out var follower) && follower.Disk == v.Disk ? follower.DigestAt(index)
            : null);
        return digests.Where(d => d is not null).GroupBy(d => d).FirstOrDefault(g => g.Count() >= configuration.Majority)?.Key;
    }

    /// <summary>Compares the newest digest with the majority's. With one voter, no reply triggers <see cref="CompareDigests"/>.</summary>
    private void VerifyOwnDigest()
    {
        if (_damaged is null && _digests.Latest is { } latest && MajorityDigestAt(latest.Index) == latest.Digest)
        {
            _verifiedIndex = Math.Max(_verifiedIndex, latest.Index);
        }
    }

    /// <summary>The leader found that a digest of this node differs from the majority's. Ignored if the state was replaced since.</summary>
    private void OnDigestMismatch(StateDigest reported)
    {
        if (_digests.At(reported.Index) == reported.Digest)
        {
            BecomeDamaged($"a majority has another state at index {reported.Index}");
        }
    }

    /// <summary>
    /// Makes a leader with damaged state or without a vote step down, once a healthy voter has its whole log. Until then it leads, but serves no
    /// requests, because its log may be the only complete one.
    /// </summary>
    private void TransferIfUnfit()
    {
        if (_damaged is null && IsVoter)
        {
            return;
        }

        if (_followers.Values.Any(f => IsHealthy(f) && f.Match == _log.LastIndex))
        {
            OrderCampaign();
            BecomeFollower(_term, _damaged is null ? "it is no longer a voter" : $"its state is damaged: {_damaged}");
        }
    }
}
