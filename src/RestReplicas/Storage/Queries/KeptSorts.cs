namespace RestReplicas.Storage.Queries;

/// <summary>The sorts that a node keeps for the next pages of lists. If they take too much memory, the least recently used go.</summary>
/// <param name="maxBytes">The memory for kept sorts. Sorts in progress may take as much again.</param>
internal sealed class KeptSorts(long maxBytes)
{
    /// <summary>
    /// A list's next sort keeps this many times as much as its last one. So a person who reads a few pages pays for little.
    /// </summary>
    private const int Growth = 8;

    private const int MaxCount = 256;

    private readonly Lock _lock = new();

    /// <summary>The most recently used sort is the last.</summary>
    private readonly List<KeptSort> _sorts = [];
    private long _reserved;

    public static long DefaultBytes => Math.Min(64 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32);

    /// <summary>Returns a sort that has the documents after a cursor; null if there is none.</summary>
    /// <param name="applied">The position of the state that is read. A later sort would lack documents of that state.</param>
    public KeptSort? Find(ListName list, byte[] cursor, Position applied)
    {
        lock (_lock)
        {
            return _sorts.FindLast(sort => sort.List == list && sort.Through.Index <= applied.Index && sort.Continues(cursor));
        }
    }

    /// <summary>Keeps a sort as the most recently used one, in place of its earlier state.</summary>
    public void Keep(KeptSort sort)
    {
        lock (_lock)
        {
            Remove(sort);
            _sorts.Add(sort);
            while (_sorts.Count > MaxCount || _sorts.Sum(kept => kept.Bytes) > maxBytes)
            {
                _sorts.RemoveAt(0);
            }
        }
    }

    public void Remove(KeptSort sort)
    {
        lock (_lock)
        {
            _sorts.RemoveAll(kept => kept.Sorted == sort.Sorted);
        }
    }

    /// <summary>Reserves memory for a new sort of a list, and returns its bytes. The caller must <see cref="Release"/> them.</summary>
    public long Reserve(ListName list)
    {
        var most = maxBytes / 2;
        lock (_lock)
        {
            var earlier = _sorts.FindLast(sort => sort.List == list)?.Bytes ?? 0;
            var wanted = Math.Clamp(Growth * earlier, most / Growth, most);
            var bytes = Math.Min(wanted, maxBytes - _reserved);
            _reserved += bytes;
            return bytes;
        }
    }

    public void Release(long bytes)
    {
        lock (_lock)
        {
            _reserved -= bytes;
        }
    }
}
