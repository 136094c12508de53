using System.Numerics;

namespace RestReplicas.Storage.Idempotency;

/// <summary>
/// A hash table of keys, in the order in which they were applied. Each key points to the one before it in its chain, and a chain ends at
/// the first forgotten key, so forgetting changes no chain. Keys are in blocks, which are freed once all their keys are forgotten, so
/// clients never wait for a growing table to be copied.
/// </summary>
/// <param name="most">The usual maximum number of keys.</param>
internal sealed class KeyIndex(int most)
{
    private const int BlockSize = 2048;

    /// <summary>
    /// The size of each chain's Bloom filter, in which every key sets one bit. Most keys are new, so most lookups need not read the chain.
    /// </summary>
    private const int MarkBits = 16;

    private const long MarkMask = (1 << MarkBits) - 1;

    /// <summary>For each chain, the number of its last key (from 1) in the upper bits, and its marks in the lower ones.</summary>
    private readonly long[] _last = new long[BitOperations.RoundUpToPowerOf2((uint)most)];
    private readonly List<IndexedKey[]> _blocks = [];
    private long _added;
    private long _forgotten;

    public long Count => _added - _forgotten;

    public ref readonly IndexedKey Oldest => ref At(_forgotten + 1);

    public void Add(KeyHash key, long index, long timestamp)
    {
        if (_added % BlockSize == 0)
        {
            _blocks.Add(new IndexedKey[BlockSize]);
        }

        // A chain whose keys are all forgotten begins again, without marks.
        ref var chain = ref ChainOf(key);
        var before = LastOf(chain) > _forgotten ? chain : 0;
        _added++;
        At(_added) = new IndexedKey((ulong)key.Name, key.MadeAt, index, timestamp, LastOf(before));
        var marks = (before & MarkMask) | MarkOf(key);
        chain = (_added << MarkBits) | marks;
    }

    public void ForgetOldest()
    {
        _forgotten++;
        if (_forgotten % BlockSize == 0)
        {
            _blocks.RemoveAt(0);
        }
    }

    /// <summary>
    /// Returns the index of the last entry with this key; null if there is none. Compares only the lower half of the name.
    /// </summary>
    public long? Find(KeyHash key)
    {
        var chain = Count > 0 ? ChainOf(key) : 0;
        var mayContainKey = (chain & MarkOf(key)) != 0;
        var number = mayContainKey ? LastOf(chain) : 0;
        while (number > _forgotten)
        {
            ref var found = ref At(number);
            if (found.Name == (ulong)key.Name)
            {
                return found.Index;
            }

            number = found.Before;
        }

        return null;
    }

    private static long LastOf(long chain) => chain >> MarkBits;

    /// <summary>Returns the key's mark. It depends on other bits of the name than the chain does.</summary>
    private static long MarkOf(KeyHash key) => 1L << (int)((ulong)key.Name >> 60);

    private ref IndexedKey At(long number)
    {
        var freedBlocks = _forgotten / BlockSize;
        var block = _blocks[(int)(((number - 1) / BlockSize) - freedBlocks)];
        return ref block[(number - 1) % BlockSize];
    }

    /// <summary>Keys that relays made at about the same time have neighbouring chains, which stay in the processor's cache.</summary>
    private ref long ChainOf(KeyHash key)
    {
        var name = (ulong)key.Name;
        var hash = key.IsRelays ? ((ulong)key.MadeAt * 16) + (name % 4096) : name;
        return ref _last[hash % (ulong)_last.Length];
    }
}

/// <param name="Name">The lower half of the key's name.</param>
/// <param name="MadeAt">See <see cref="KeyHash"/>.</param>
/// <param name="Index">The index of its entry.</param>
/// <param name="Timestamp">The timestamp of its entry.</param>
/// <param name="Before">The number of the key before it in its chain; 0 if there is none.</param>
internal readonly record struct IndexedKey(ulong Name, long MadeAt, long Index, long Timestamp, long Before);
