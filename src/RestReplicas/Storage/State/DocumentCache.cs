using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.State;

/// <summary>
/// Caches documents that were read more than once recently, because finding one in the database takes a third of a read's processor time.
/// All cached documents belong to one state. A changed document is removed before its change is visible, so reads from the cache and from
/// the database never go back in time. When the cache is full, it is cleared.
/// </summary>
/// <param name="maxBytes">Maximum size in bytes; 0 turns the cache off.</param>
internal sealed class DocumentCache(long maxBytes)
{
    /// <summary>Approximate overhead of a cached document, in bytes.</summary>
    private const int Overhead = 256;

    /// <summary>A document larger than this fraction of the cache is not cached, because it would displace many others.</summary>
    private const int LargestPart = 16;

    /// <summary>
    /// The number of slots that remember which documents were read once. A document is cached only when it is read again.
    /// </summary>
    private const int ReadOnce = 1 << 14;

    private readonly Lock _changing = new();
    private readonly ConcurrentDictionary<(string Collection, string Id), StoredDocument> _documents = [];
    private readonly int[] _readOnce = new int[ReadOnce];
    private volatile CommittedState? _state;
    private long _bytes;

    /// <summary>The state that the cached documents belong to; null while it changes. Get it before reading the database.</summary>
    public CommittedState? Current => _state;

    /// <summary>Returns null if the document is not cached, or if the cache is no longer at <paramref name="state"/>.</summary>
    public StoredDocument? Find(CommittedState? state, string collection, string id) =>
        state is not null && _documents.TryGetValue((collection, id), out var document) && IsAt(state) ? document : null;

    /// <param name="state">
    /// <see cref="Current"/> before the database was read. The document is not cached if the state has changed since.
    /// </param>
    /// <param name="applied">The applied position that the document was read at.</param>
    public void Add(CommittedState? state, Position applied, string collection, StoredDocument document)
    {
        var cost = Cost(collection, document);
        if (state?.Position != applied || cost > maxBytes / LargestPart)
        {
            return;
        }

        if (!IsReadAgain((collection, document.Id).GetHashCode()))
        {
            return;
        }

        lock (_changing)
        {
            if (!IsAt(state))
            {
                return;
            }

            if (_bytes + cost > maxBytes)
            {
                _documents.Clear();
                _bytes = 0;
            }

            if (_documents.TryAdd((collection, document.Id), document))
            {
                _bytes += cost;
            }
        }
    }

    /// <summary>Called before the commit of changes to these documents. Until <see cref="Publish"/>, reads use the database.</summary>
    public void Change(IEnumerable<(string Collection, string Id)> documents)
    {
        lock (_changing)
        {
            _state = null;
            foreach (var name in documents)
            {
                if (_documents.TryRemove(name, out var removed))
                {
                    _bytes -= Cost(name.Collection, removed);
                }
            }
        }
    }

    /// <summary>Ends a <see cref="Change"/>, after its commit or rollback. The cached documents then belong to this state.</summary>
    public void Publish(CommittedState state) => _state = state;

    /// <summary>Clears the cache because another database may become current.</summary>
    public void Clear()
    {
        lock (_changing)
        {
            _state = null;
            _documents.Clear();
            _bytes = 0;
        }
    }

    /// <summary>
    /// Whether the cache belongs to this state. States are compared by reference, because the same position can occur again with another
    /// database.
    /// </summary>
    private bool IsAt(CommittedState state) => ReferenceEquals(_state, state);

    /// <summary>Remembers this read. Not synchronised: if threads overwrite each other's slot, a document is cached later.</summary>
    private bool IsReadAgain(int name)
    {
        ref var read = ref _readOnce[name & (ReadOnce - 1)];
        var again = read == name;
        read = name;
        return again;
    }

    private static long Cost(string collection, StoredDocument document) =>
        Overhead + document.Body.Length + (2 * (collection.Length + document.Id.Length));
}
