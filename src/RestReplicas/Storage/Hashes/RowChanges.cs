namespace RestReplicas.Storage.Hashes;

/// <summary>A change of a row's hash by the entry at <paramref name="Index"/>.</summary>
internal readonly record struct RowChange(long Index, DigestTable Table, long Row, UInt128 Hash);

/// <summary>
/// Collects the changes that the writer has made since the state check last read the database. Can be used from any thread.
/// </summary>
internal sealed class RowChanges
{
    /// <summary>
    /// This many changes take about 12 MB. If there are more, because writes are much faster than the check, the pass restarts.
    /// </summary>
    public const int Max = 1 << 18;

    private readonly Lock _lock = new();
    private readonly List<RowChange> _changes = [];
    private readonly List<RowChange> _taken = [];
    private long _lostThrough;

    /// <summary>Whether a pass is running. Between passes, changes are discarded, and the next <see cref="Take"/> returns null.</summary>
    public bool IsReading { get; set; }

    /// <summary>Called before the commit, so that a change is known here before it is visible in the database.</summary>
    public void Add(RowChange change)
    {
        lock (_lock)
        {
            if (!IsReading || _changes.Count == Max)
            {
                _changes.Clear();
                _lostThrough = change.Index;
            }
            else if (change.Index > _lostThrough)
            {
                _changes.Add(change);
            }
        }
    }

    /// <summary>Called on the writer thread after entries above this index were rolled back.</summary>
    public void Withdraw(long after)
    {
        lock (_lock)
        {
            _changes.RemoveAll(change => change.Index > after);
        }
    }

    /// <summary>
    /// Returns the changes of entries up to this index; the list is reused by the next call. Returns null if changes are
    /// missing, because they exceeded the limit or were made before the pass began. Then the pass must restart.
    /// </summary>
    public List<RowChange>? Take(long through)
    {
        lock (_lock)
        {
            if (_lostThrough > 0)
            {
                _lostThrough = through >= _lostThrough ? 0 : _lostThrough;
                return null;
            }

            var count = _changes.FindLastIndex(change => change.Index <= through) + 1;
            _taken.Clear();
            _taken.AddRange(CollectionsMarshal.AsSpan(_changes)[..count]);
            _changes.RemoveRange(0, count);
            return _taken;
        }
    }
}
