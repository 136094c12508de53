namespace RestReplicas.Storage.Log;

/// <summary>
/// Caches entries that are saved but not applied yet, so that they are not read from the file again. Entries that do not fit into the cache
/// are read from the file. Used only by the writer thread.
/// </summary>
internal sealed class UnappliedEntries(long maxBytes)
{
    private readonly Dictionary<long, Entry> _entries = [];
    private long _bytes;

    public void Add(Entry entry)
    {
        if (_bytes + Cost(entry) <= maxBytes)
        {
            _entries.Add(entry.Index, entry);
            _bytes += Cost(entry);
        }
    }

    public Entry? Find(long index) => _entries.GetValueOrDefault(index);

    /// <summary>Returns the size of the entries other than the entry at this index.</summary>
    public long BytesBeside(long index) => _bytes - (Find(index) is { } entry ? Cost(entry) : 0);

    public void Remove(long index)
    {
        if (_entries.Remove(index, out var entry))
        {
            _bytes -= Cost(entry);
        }
    }

    /// <summary>Removes the entries after an index.</summary>
    public void RemoveAfter(long index)
    {
        foreach (var after in _entries.Keys.Where(i => i > index).ToList())
        {
            Remove(after);
        }
    }

    /// <summary>The approximate size of an entry in memory, in bytes.</summary>
    private static int Cost(Entry entry) => entry.Payload.Length + 128;
}
