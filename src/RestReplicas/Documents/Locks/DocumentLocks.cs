using RestReplicas.Common;

namespace RestReplicas.Documents.Locks;

/// <summary>
/// Locks that let at most one patch per document be computed on this node; others wait in order of arrival. Without them, only one
/// of several concurrent patches of a document would succeed, and the others would be computed in vain.
/// </summary>
public sealed class DocumentLocks
{
    /// <summary>The documents whose lock somebody holds or waits for, or whose patches are queued.</summary>
    private readonly Dictionary<DocumentName, Entry> _entries = [];

    /// <summary>The documents whose lock is held by a write that also delays plain writes. The values are not used.</summary>
    private readonly ConcurrentDictionary<DocumentName, bool> _closed = new();

    /// <summary>The size of <see cref="_closed"/>, which every write can read without a lock.</summary>
    private int _closedCount;

    /// <summary>Waits for the writes that delay plain writes of these documents. Returns false if the time is over first.</summary>
    internal ValueTask<bool> WaitBeforePlainWrite(IReadOnlyList<Change> changes, Deadline deadline, CancellationToken cancelled) =>
        Volatile.Read(ref _closedCount) == 0 ? new(true) : WaitForClosed(changes, deadline, cancelled);

    /// <summary>Makes plain writes of a document wait for its lock, which the caller holds.</summary>
    internal void Close(DocumentName document)
    {
        _closed[document] = true;
        Interlocked.Increment(ref _closedCount);
    }

    internal void Open(DocumentName document)
    {
        _closed.TryRemove(document, out _);
        Interlocked.Decrement(ref _closedCount);
    }

    /// <summary>Returns the document's entry, which is kept as long as it has users.</summary>
    /// <param name="more">1 for a new user, -1 for one that leaves.</param>
    internal Entry Find(DocumentName document, int more)
    {
        lock (_entries)
        {
            var entry = CollectionsMarshal.GetValueRefOrAddDefault(_entries, document, out _) ??= new Entry(new SemaphoreSlim(1));
            entry.Users += more;
            if (entry.Users == 0)
            {
                _entries.Remove(document);
            }

            return entry;
        }
    }

    private async ValueTask<bool> WaitForClosed(IReadOnlyList<Change> changes, Deadline deadline, CancellationToken cancelled)
    {
        foreach (var document in changes.Select(DocumentName.Of).Where(_closed.ContainsKey))
        {
            using var turn = new DocumentLock(this, [document]);
            if (!await turn.Take(deadline, cancelled))
            {
                return false;
            }
        }

        return true;
    }

    internal sealed class Entry(SemaphoreSlim semaphore)
    {
        public SemaphoreSlim Lock => semaphore;

        public int Users { get; set; }

        /// <summary>The last patch that was queued; null if there is none. Only the holder of the lock uses it.</summary>
        public QueuedPut? LastQueued { get; set; }
    }
}

/// <summary>Holds the locks of some documents until they are released, or it is disposed.</summary>
/// <param name="documents">The documents, in an order that all callers use, to prevent deadlocks.</param>
/// <param name="delaysPlainWrites">See <see cref="ComputedWrite.DelaysPlainWrites"/>.</param>
public sealed class DocumentLock(DocumentLocks locks, IReadOnlyList<DocumentName> documents, bool delaysPlainWrites = false) : IDisposable
{
    private readonly OrderedDictionary<DocumentName, DocumentLocks.Entry> _joined = new(documents.Count);
    private int _taken;

    /// <summary>Acquires the locks. Returns false if the time is over first.</summary>
    public async ValueTask<bool> Take(Deadline deadline, CancellationToken cancelled)
    {
        for (; _taken < documents.Count; _taken++)
        {
            var entry = locks.Find(documents[_taken], more: 1);
            _joined.Add(documents[_taken], entry);
            if (!await entry.Lock.WaitAsync(deadline.Remaining, cancelled))
            {
                return false;
            }

            if (delaysPlainWrites)
            {
                locks.Close(documents[_taken]);
            }
        }

        return true;
    }

    public void Dispose()
    {
        Release();
        for (var i = 0; i < _joined.Count; i++)
        {
            locks.Find(documents[i], more: -1);
        }

        _joined.Clear();
    }

    /// <summary>Waits for the results of the documents' queued patches. Returns false if the time is over first.</summary>
    internal async ValueTask<bool> WaitForQueued(Deadline deadline, CancellationToken cancelled)
    {
        foreach (var entry in _joined.Values)
        {
            if (entry.LastQueued is { } queued && !await queued.WaitForResult(deadline, cancelled))
            {
                return false;
            }
        }

        return true;
    }

    internal DocumentLocks.Entry EntryOf(DocumentName document) => _joined[document];

    /// <summary>Releases the locks. The documents' queued puts stay known until this object is disposed.</summary>
    internal void Release()
    {
        while (_taken > 0)
        {
            _taken--;
            if (delaysPlainWrites)
            {
                locks.Open(documents[_taken]);
            }

            _joined[documents[_taken]].Lock.Release();
        }
    }
}

public readonly record struct DocumentName(string Collection, string Id)
{
    public static DocumentName Of(Change change) => new(change.Collection, change.Id);
}
