namespace RestReplicas.Replication;

/// <summary>
/// The end of the log in memory: all unsaved entries, and as many older ones as fit. Batches for followers that are nearly up to
/// date are read from here. The loop writes, and sending tasks read.
/// </summary>
internal sealed class LogTail(int maxBytes, long lastIndex)
{
    /// <summary>The approximate memory that an entry needs in addition to its payload.</summary>
    private const int Overhead = 96;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private long _first = lastIndex + 1;
    private long _bytes;
    private int _era;

    /// <summary>
    /// Counts how often entries were removed from the end of the log. A reader compares the era before and after it reads: if it has
    /// changed, the entries may be those of another leader. Without this, a former leader could send its successor's entries in its own old
    /// term.
    /// </summary>
    public int Era => Volatile.Read(ref _era);

    /// <summary>The first index in memory. Earlier entries are in the file.</summary>
    public long First
    {
        get
        {
            lock (_lock)
            {
                return _first;
            }
        }
    }

    public void Take(Save save)
    {
        lock (_lock)
        {
            if (save.RemoveFrom is { } index)
            {
                _era++;
                _entries.RemoveAll(entry => entry.Index >= index);
                _first = Math.Min(_first, index);
                _bytes = _entries.Sum(Cost);
            }

            foreach (var entry in save.Entries)
            {
                Ensure.That(entry.Index == _first + _entries.Count, "the tail has no gaps");
                _entries.Add(entry);
                _bytes += Cost(entry);
            }
        }
    }

    /// <summary>Drops the oldest entries while the tail exceeds its maximum size, but no unsaved ones.</summary>
    /// <param name="saved">The last index that is also in the file (<see cref="ReplicaView.Saved"/>).</param>
    public void Trim(long saved)
    {
        lock (_lock)
        {
            var dropped = 0;
            while (_bytes > maxBytes && dropped < _entries.Count && _entries[dropped].Index <= saved)
            {
                _bytes -= Cost(_entries[dropped]);
                dropped++;
            }

            _entries.RemoveRange(0, dropped);
            _first += dropped;
        }
    }

    /// <summary>Returns as many entries as fit, but at least one. Empty if <paramref name="first"/> is not in memory.</summary>
    public IReadOnlyList<Entry> Read(long first, long last, int maxBytes)
    {
        lock (_lock)
        {
            var entries = new List<Entry>();
            var bytes = 0L;
            for (var i = first - _first; i >= 0 && i < _entries.Count && i <= last - _first; i++)
            {
                var entry = _entries[(int)i];
                bytes += entry.Payload.Length;
                if (bytes > maxBytes && entries.Count > 0)
                {
                    break;
                }

                entries.Add(entry);
            }

            return entries;
        }
    }

    private static long Cost(Entry entry) => entry.Payload.Length + Overhead;
}
