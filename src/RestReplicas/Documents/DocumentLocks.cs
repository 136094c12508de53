using RestReplicas.Timing;

namespace RestReplicas.Documents;

/// <summary>
/// Locks that let at most one patch per document run on this node; others wait in order of arrival. Without them, only one
/// of several concurrent patches of a document would succeed, and the others would be computed in vain.
/// </summary>
public sealed class DocumentLocks
{
    /// <summary>The locks of documents that somebody holds or waits for.</summary>
    private readonly Dictionary<DocumentName, (SemaphoreSlim Lock, int Users)> _locks = [];

    /// <summary>Returns the document's lock, which is kept as long as it has users.</summary>
    /// <param name="more">1 for a new user, -1 for one that leaves.</param>
    internal SemaphoreSlim Find(DocumentName document, int more)
    {
        lock (_locks)
        {
            var (known, users) = _locks.GetValueOrDefault(document);
            known ??= new SemaphoreSlim(1);
            if (users + more == 0)
            {
                _locks.Remove(document);
            }
            else
            {
                _locks[document] = (known, users + more);
            }

            return known;
        }
    }
}

/// <summary>Holds the locks of some documents until it is disposed.</summary>
/// <param name="documents">The documents, in an order that all callers use, to prevent deadlocks.</param>
public sealed class DocumentLock(DocumentLocks locks, IReadOnlyList<DocumentName> documents) : IDisposable
{
    private int _joined;
    private int _taken;

    /// <summary>Acquires the locks. Returns false if the time is over first.</summary>
    public async ValueTask<bool> Take(Deadline deadline, CancellationToken cancelled)
    {
        for (; _taken < documents.Count; _taken++)
        {
            if (!await locks.Find(documents[_joined++], more: 1).WaitAsync(deadline.Remaining, cancelled))
            {
                return false;
            }
        }

        return true;
    }

    public void Dispose()
    {
        while (_joined > 0)
        {
            var left = locks.Find(documents[--_joined], more: -1);
            if (_joined < _taken)
            {
                left.Release();
            }
        }
    }
}

public readonly record struct DocumentName(string Collection, string Id);
