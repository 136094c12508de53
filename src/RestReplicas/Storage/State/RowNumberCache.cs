using System.IO.Hashing;

namespace RestReplicas.Storage.State;

/// <summary>
/// Caches the row numbers of recently used documents. Finding a document by its name reads an extra page of an index, and with a million
/// documents that page is rarely in memory. Entries are only hints: the row itself contains the name, so outdated entries do no harm.
/// </summary>
/// <remarks>
/// Without it, batches of random updates among a million documents take 17 % longer, and 64 writers get 19 % fewer writes. A single write
/// takes the same time.
/// </remarks>
internal sealed class RowNumberCache
{
    /// <summary>A power of two. Slots take 8 bytes: 16 MiB in total, of which the system allocates only the used pages.</summary>
    private const int Slots = 1 << 21;

    /// <summary>
    /// The number of slots that can hold a given name. A new entry takes the first of them, and evicts the oldest entry from the last.
    /// </summary>
    private const int Ways = 4;

    /// <summary>The lower bits of a slot contain the row number, the upper ones a part of the name's hash.</summary>
    private const int NumberBits = 40;

    private const ulong NumberMask = (1UL << NumberBits) - 1;

    private readonly ulong[] _slots = new ulong[Slots];

    /// <summary>Returns 0 if the document is not cached. The row may belong to another document, or be deleted.</summary>
    public long Find(string collection, string id)
    {
        var hash = Hash(collection, id);
        foreach (var slot in SlotsOf(hash))
        {
            if ((slot ^ hash) >> NumberBits == 0)
            {
                return (long)(slot & NumberMask);
            }
        }

        return 0;
    }

    public void Add(string collection, string id, long number)
    {
        if (number >> NumberBits != 0)
        {
            return;
        }

        var hash = Hash(collection, id);
        var slots = SlotsOf(hash);
        slots[..^1].CopyTo(slots[1..]);
        slots[0] = (hash & ~NumberMask) | (ulong)number;
    }

    private Span<ulong> SlotsOf(ulong hash) => _slots.AsSpan((int)hash & (Slots - Ways), Ways);

    private static ulong Hash(string collection, string id)
    {
        var seed = (long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(collection.AsSpan()));
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(id.AsSpan()), seed);
    }
}
