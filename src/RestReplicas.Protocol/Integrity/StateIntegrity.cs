namespace RestReplicas.Protocol;

/// <summary>
/// The digests and known damage of this node's state (PROTOCOL.md, Damage). A repaired node keeps its log, term, vote and disk id, because
/// its peers rely on them.
/// </summary>
internal sealed class StateIntegrity
{
    private readonly LocalState _local;

    public StateIntegrity(LocalState local, StartState start)
    {
        _local = local;
        Damage = start.Damaged;
        Digests = new(local.Options.DigestEvery);
        if (start.Digest is { } digest)
        {
            Record([new(start.Applied.Index, digest)]);
        }
    }

    /// <summary>Why the state must not be read or changed; null if no damage is known.</summary>
    public string? Damage { get; private set; }

    public bool IsDamaged => Damage is not null;

    public RecentDigests Digests { get; }

    /// <summary>The last index at which this node, as leader, found that a majority had its digest.</summary>
    public long VerifiedIndex { get; private set; }

    /// <summary>An index at which this node, as leader, found different states and no majority for one; null if there is none.</summary>
    public long? DisputedIndex { get; set; }

    public void Record(IReadOnlyList<StateDigest> digests)
    {
        foreach (var digest in IsDamaged ? [] : digests)
        {
            Digests.Add(digest);
        }
    }

    public void MarkVerified(long index) => VerifiedIndex = Math.Max(VerifiedIndex, index);

    /// <summary>
    /// Marks the state as damaged. This node still votes and acknowledges entries. If it leads, it steps down once another node can take
    /// over.
    /// </summary>
    public void MarkDamaged(string why, bool isPermanent = true)
    {
        if (!IsDamaged)
        {
            Damage = why;
            VerifiedIndex = 0;
            Digests.Clear();
            _local.Emit(new MarkDamaged(why) { IsPermanent = isPermanent });
        }
    }

    /// <summary>The leader found that a digest of this node differs from the majority's. Ignored if the state was replaced since.</summary>
    public void OnMismatch(StateDigest reported)
    {
        if (Digests.At(reported.Index) == reported.Digest)
        {
            MarkDamaged($"a majority has another state at index {reported.Index}");
        }
    }
}
