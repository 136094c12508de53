namespace RestReplicas.Protocol;

/// <summary>The digests of all nodes (PROTOCOL.md, Damage). That of a majority is correct, and snapshots repair the other nodes.</summary>
internal sealed partial class Leader
{
    private StateIntegrity Integrity => _local.Integrity;

    /// <summary>
    /// Compares the digests of all nodes with that of a majority of the voters, at the indexes that a follower has reported. Two different
    /// digests alone do not show which state is damaged.
    /// </summary>
    private void CompareDigests(Progress reporter)
    {
        foreach (var reported in reporter.Report.Damaged ? [] : reporter.ReportedDigests)
        {
            var isVerified = reported.Index <= Integrity.VerifiedIndex && Integrity.Digests.At(reported.Index) == reported.Digest;
            if (!Integrity.IsDamaged && (!isVerified || reporter.DigestMismatch is not null))
            {
                CompareWithMajority(reported);
            }
        }
    }

    private void CompareWithMajority(StateDigest reported)
    {
        var index = reported.Index;
        var own = Integrity.Digests.At(index);
        if (MajorityDigestAt(index) is not { } majority)
        {
            if (own?.Version == reported.Digest.Version && own != reported.Digest)
            {
                Integrity.DisputedIndex = index;
            }

            return;
        }

        if (own == majority)
        {
            Integrity.MarkVerified(index);
            if (Integrity.DisputedIndex <= index)
            {
                Integrity.DisputedIndex = null;
            }
        }
        else if (own?.Version == majority.Version)
        {
            Integrity.MarkDamaged($"a majority has another state at index {index}");
            return;
        }

        foreach (var follower in Followers.All)
        {
            follower.Compare(index, majority);
        }
    }

    /// <summary>The digest that a majority of the voters has at an index; null if there is none.</summary>
    private Digest? MajorityDigestAt(long index)
    {
        var digests = Configuration.Voters.Select(v => _local.IsSelf(v) ? Integrity.Digests.At(index) : Followers.Find(v)?.DigestAt(index));
        return digests.Where(d => d is not null).GroupBy(d => d).FirstOrDefault(g => g.Count() >= Configuration.Majority)?.Key;
    }

    /// <summary>Compares the newest digest with the majority's. With one voter, no reply triggers <see cref="CompareDigests"/>.</summary>
    private void VerifyOwnDigest()
    {
        if (!Integrity.IsDamaged && Integrity.Digests.Latest is { } latest && MajorityDigestAt(latest.Index) == latest.Digest)
        {
            Integrity.MarkVerified(latest.Index);
        }
    }
}
