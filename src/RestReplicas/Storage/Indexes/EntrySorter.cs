using System.Runtime.CompilerServices;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// Sorts the entries of an index by their keys, with an external merge sort. Entries with equal keys keep their order. Unlike SQLite's
/// sorter, this class works in short steps, between which the connection does other transactions.
/// </summary>
/// <param name="scratchFile">The file for sorted runs. It is created only if there is more than one run.</param>
/// <param name="runBytes">The size of a run. Two runs are in memory.</param>
internal sealed class EntrySorter(string scratchFile, int runBytes) : IDisposable
{
    /// <summary>The bytes of each run that are in memory while the runs are merged.</summary>
    private const int ChunkBytes = 32 << 10;

    private readonly ScratchRuns _scratch = new(scratchFile);
    private readonly List<IEnumerable<byte[]>> _runs = [];
    private ArrayBufferWriter<byte> _unsorted = new();
    private ArrayBufferWriter<byte> _beingStored = new();
    private Task _storing = Task.CompletedTask;
    private PriorityQueue<Run, Run>? _merging;

    /// <summary>The size of all entries that were added.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether <see cref="StoreRun"/> or <see cref="TakeNext"/> must be called before more is added.</summary>
    public bool IsRunFull => _unsorted.WrittenCount >= runBytes;

    /// <summary>Adds an entry. Must not be called after <see cref="TakeNext"/>.</summary>
    public void Add(IndexEntry entry)
    {
        var head = new Head(entry.Key.Length, Encoding.UTF8.GetByteCount(entry.Id), entry.Document);
        _unsorted.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<Head>(in head)));
        _unsorted.Write(entry.Key);
        Encoding.UTF8.GetBytes(entry.Id, _unsorted);
        Bytes += head.EntryBytes;
    }

    /// <summary>Sorts and stores the added entries on another thread. A later call throws if that has failed.</summary>
    public void StoreRun()
    {
        _storing.GetAwaiter().GetResult();
        var spare = _beingStored;
        _beingStored = _unsorted;
        _unsorted = spare;
        _unsorted.ResetWrittenCount();
        _storing = Task.Factory.StartNew(
            () => _runs.Add(_scratch.Store(Sort(_beingStored.WrittenMemory))),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    /// <summary>Returns the next entry in key order; null after the last entry.</summary>
    public IndexEntry? TakeNext()
    {
        _merging ??= BeginMerging();
        if (!_merging.TryDequeue(out var first, out _))
        {
            return null;
        }

        var entry = Decode(first.Rest);
        if (first.MoveNext())
        {
            _merging.Enqueue(first, first);
        }

        return entry;
    }

    public void Dispose()
    {
        _storing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        _scratch.Dispose();
    }

    private static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> entry) => entry.Slice(Head.Size, Head.Of(entry).KeyBytes);

    private static IndexEntry Decode(ReadOnlySpan<byte> entry)
    {
        var head = Head.Of(entry);
        return new(KeyOf(entry).ToArray(), Encoding.UTF8.GetString(entry.Slice(Head.Size + head.KeyBytes, head.IdBytes)), head.Document);
    }

    /// <summary>Returns the entries in order, in chunks of whole entries.</summary>
    private static List<byte[]> Sort(ReadOnlyMemory<byte> entries)
    {
        var offsets = new List<int>();
        for (var offset = 0; offset < entries.Length; offset += Head.Of(entries.Span[offset..]).EntryBytes)
        {
            offsets.Add(offset);
        }

        offsets.Sort((left, right) =>
        {
            var bytes = entries.Span;
            var order = KeyOf(bytes[left..]).SequenceCompareTo(KeyOf(bytes[right..]));
            return order != 0 ? order : left - right;
        });

        var chunks = new List<byte[]>();
        var chunk = new ArrayBufferWriter<byte>();
        foreach (var offset in offsets)
        {
            var entry = entries.Span[offset..];
            chunk.Write(entry[..Head.Of(entry).EntryBytes]);
            if (chunk.WrittenCount >= ChunkBytes || offset == offsets[^1])
            {
                chunks.Add(chunk.WrittenSpan.ToArray());
                chunk.ResetWrittenCount();
            }
        }

        return chunks;
    }

    private PriorityQueue<Run, Run> BeginMerging()
    {
        var last = Sort(_unsorted.WrittenMemory);
        _storing.GetAwaiter().GetResult();
        _runs.Add(last);
        var runs = _runs.Select((chunks, number) => new Run(chunks.GetEnumerator(), number)).Where(run => run.MoveNext());
        return new(runs.Select(run => (run, run)), Comparer<Run>.Create(Run.Compare));
    }

    /// <summary>An entry is its head, its key and its id.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Head(int KeyBytes, int IdBytes, long Document)
    {
        public static int Size => Unsafe.SizeOf<Head>();

        public int EntryBytes => Size + KeyBytes + IdBytes;

        public static Head Of(ReadOnlySpan<byte> entry) => MemoryMarshal.Read<Head>(entry);
    }

    /// <summary>A position in a sorted run.</summary>
    private sealed class Run(IEnumerator<byte[]> chunks, int number)
    {
        private readonly int _number = number;
        private byte[] _chunk = [];
        private int _offset;

        /// <summary>The bytes from the current entry on.</summary>
        public ReadOnlySpan<byte> Rest => _chunk.AsSpan(_offset);

        public static int Compare(Run left, Run right)
        {
            var order = KeyOf(left.Rest).SequenceCompareTo(KeyOf(right.Rest));
            return order != 0 ? order : left._number - right._number;
        }

        public bool MoveNext()
        {
            _offset += Rest.IsEmpty ? 0 : Head.Of(Rest).EntryBytes;
            if (Rest.IsEmpty && chunks.MoveNext())
            {
                _chunk = chunks.Current;
                _offset = 0;
            }

            return !Rest.IsEmpty;
        }
    }
}
