namespace RestReplicas.Protocol;

/// <summary>
/// The recent digests of one node's state, by index (PROTOCOL.md, Damage). All nodes take a digest at every multiple of <paramref
/// name="every"/>. They also take one after each run of entries that they apply, so that their latest states can be compared when no more
/// writes follow. Both lists are bounded.
/// </summary>
internal sealed class RecentDigests(long every)
{
    private const int MaxMarks = 8;
    private const int MaxRecent = 64;

    private readonly List<StateDigest> _marks = [];
    private readonly List<StateDigest> _recent = [];

    /// <summary>The newest digest at a multiple of the interval; null if there is none.</summary>
    public StateDigest? Mark => _marks.Count > 0 ? _marks[^1] : null;

    /// <summary>The newest digest at any index; null if there is none.</summary>
    public StateDigest? Latest => _recent.Count > 0 && !(_marks.Count > 0 && _marks[^1].Index > _recent[^1].Index) ? _recent[^1] : Mark;

    public Digest? At(long index) => (Find(_marks, index) ?? Find(_recent, index))?.Digest;

    public void Add(StateDigest digest)
    {
        var (list, max) = digest.Index % every == 0 ? (_marks, MaxMarks) : (_recent, MaxRecent);
        if (list.Count > 0 && list[^1].Index >= digest.Index)
        {
            return; // from a reply that arrived out of order
        }

        if (list.Count == max)
        {
            list.RemoveAt(0);
        }

        list.Add(digest);
    }

    public void Clear()
    {
        _marks.Clear();
        _recent.Clear();
    }

    private static StateDigest? Find(List<StateDigest> list, long index) =>
        list.FindLastIndex(d => d.Index == index) is var at and >= 0 ? list[at] : null;
}
