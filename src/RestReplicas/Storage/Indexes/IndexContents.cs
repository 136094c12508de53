using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Indexes;

/// <summary>The state of an index on this node. The numbers are stored.</summary>
internal enum IndexState
{
    /// <summary>Its entries are being removed, because it was deleted or must be built again.</summary>
    Clearing = 0,
    Building = 1,

    /// <summary>It has exactly the entries of every document of its collection.</summary>
    Complete = 2,

    /// <summary>
    /// The index has an entry for every value, but was filled before <see cref="Protocol.ClusterLevel.Moments"/>. Its times still have the keys of
    /// their texts, and get the keys of their moments one by one. Meanwhile, lists look for both kinds of keys.
    /// </summary>
    Moving = 3,
}

/// <summary>
/// The entries of the indexes: for every document of a collection, the key of the value at the path, or the keys of an array's members. Each node
/// builds its own entries (PROTOCOL.md, Damage), in the order of ids. A change of a document that is already in an index updates that index. The
/// digest does not cover these entries, because they can be built again from the documents. Used inside transactions of the writer thread.
/// </summary>
internal sealed partial class IndexContents(SqliteConnection connection)
{
    private const int ClearBatch = 256;

    private readonly SqliteStatement _all = connection.Prepare(
        "SELECT c.number, c.state, c.filled, c.documents, i.collection, i.path FROM index_contents c LEFT JOIN indexes i USING (number)");
    private readonly SqliteStatement _save = connection.Prepare(
        "INSERT OR REPLACE INTO index_contents (number, state, filled, documents) VALUES (?1, ?2, ?3, ?4)");
    private readonly SqliteStatement _drop = connection.Prepare("DELETE FROM index_contents WHERE number = ?1");
    private readonly SqliteStatement _add = connection.Prepare(
        "INSERT OR REPLACE INTO index_entries (number, key, id, document) VALUES (?1, ?2, ?3, ?4)");
    private readonly SqliteStatement _remove = connection.Prepare("DELETE FROM index_entries WHERE number = ?1 AND key = ?2 AND id = ?3");
    private readonly SqliteStatement _clear = connection.Prepare($"""
        DELETE FROM index_entries
        WHERE number = ?1 AND (key, id) IN (SELECT key, id FROM index_entries WHERE number = ?1 LIMIT {ClearBatch})
        """);
    private readonly SqliteStatement _entries = connection.Prepare(
        $"SELECT key, id, document FROM index_entries WHERE number = ?1 AND (key, id) > (?2, ?3) ORDER BY key, id LIMIT {ClearBatch}");
    private readonly SqliteStatement _old = connection.Prepare("SELECT id, term, idx, updated_at, body FROM documents WHERE number = ?1");
    private readonly SqliteStatement _rows = connection.Prepare(
        "SELECT number, id, term, idx, updated_at, hash, body FROM documents WHERE collection = ?1 AND id > ?2 ORDER BY id");
    private readonly Dictionary<string, List<Content>> _contents = [];
    private readonly List<Content> _unfinished = [];
    private bool _isLoaded;
    private bool _hasInstants;

    /// <summary>True if an index must be built or cleared.</summary>
    public bool HasWork
    {
        get
        {
            Load();
            return _unfinished.Count > 0;
        }
    }

    /// <summary>Starts to build a new index.</summary>
    public void Begin(long number)
    {
        Save(new(number) { State = IndexState.Building });
        Reset();
    }

    /// <summary>Discards the cached state of the indexes, which is read again when needed.</summary>
    public void Reset() => _isLoaded = false;

    public void Insert(string collection, long number, in ListedDocument document)
    {
        foreach (var content in Covering(collection, document.Id))
        {
            Add(content, document.IndexKeys(content.Path!, _hasInstants), document.Id, number);
        }
    }

    /// <summary>Must be called before the old body is replaced.</summary>
    public void Replace(string collection, long number, in ListedDocument document)
    {
        foreach (var content in Covering(collection, document.Id))
        {
            var (keys, old) = (document.IndexKeys(content.Path!, _hasInstants), OldKeys(number, content));
            var kept = content.State == IndexState.Moving ? [] : old.Intersect(keys, ValueKey.Comparer).ToList();
            Remove(content, old.Except(kept, ValueKey.Comparer), document.Id);
            Add(content, keys.Except(kept, ValueKey.Comparer), document.Id, number);
        }
    }

    /// <summary>Must be called before the body is deleted.</summary>
    public void Delete(string collection, string id, long number)
    {
        foreach (var content in Covering(collection, id))
        {
            Remove(content, OldKeys(number, content), id);
        }
    }

    /// <summary>Clears and rebuilds a damaged index. It is not used until it is complete.</summary>
    public void Rebuild(long number)
    {
        Load();
        if (_contents.Values.SelectMany(contents => contents).FirstOrDefault(c => c.Number == number) is { State: IndexState.Complete or IndexState.Moving } content)
        {
            Rebuild(content);
        }
    }

    /// <summary>The indexes of the collection that have entries for the document, or must get them.</summary>
    private IEnumerable<Content> Covering(string collection, string id)
    {
        Load();
        return _contents.TryGetValue(collection, out var contents) ? contents.Where(content => content.Covers(id)) : [];
    }

    private void Load()
    {
        if (_isLoaded)
        {
            return;
        }

        _hasInstants = Schema.LevelOf(connection) >= ClusterLevel.Moments;
        _contents.Clear();
        _unfinished.Clear();
        while (_all.Step())
        {
            var content = new Content(_all.Long(0)) { State = (IndexState)_all.Long(1), Filled = _all.Text(2), Documents = _all.Long(3) };
            if (_all.IsNull(4) || MemberPath.Parse(_all.Text(5), out _) is not { } path)
            {
                content.State = IndexState.Clearing;
            }
            else
            {
                (content.Collection, content.Path) = (_all.Text(4), path);
                (CollectionsMarshal.GetValueRefOrAddDefault(_contents, content.Collection, out _) ??= []).Add(content);
            }

            if (content.State != IndexState.Complete)
            {
                _unfinished.Add(content);
            }
        }

        _all.Reset();
        _isLoaded = true;
    }

    private void Save(Content content) =>
        _save.Bind(1, content.Number).Bind(2, (long)content.State).Bind(3, content.Filled).Bind(4, content.Documents).Run();

    private void Add(Content content, IEnumerable<byte[]> keys, string id, long number)
    {
        foreach (var key in keys)
        {
            _add.Bind(1, content.Number).Bind(2, key).Bind(3, id).Bind(4, number).Run();
        }
    }

    private void Remove(Content content, IEnumerable<byte[]> keys, string id)
    {
        foreach (var key in keys)
        {
            _remove.Bind(1, content.Number).Bind(2, key).Bind(3, id).Run();
            if (_remove.Changed == 0 && content.State != IndexState.Moving)
            {
                // This entry was missing, so others may be missing too.
                Rebuild(content);
                return;
            }
        }
    }

    private void Rebuild(Content content)
    {
        content.State = IndexState.Clearing;
        Save(content);
        Reset();
    }

    /// <summary>Returns the index keys of the stored document. While the index is converted, a time has two: its moment and its text.</summary>
    private IReadOnlyList<byte[]> OldKeys(long number, Content content)
    {
        _old.Bind(1, number).Step();
        var document = new ListedDocument(_old.Text(0), new(new(_old.Long(1)), _old.Long(2)), _old.Long(3), _old.Blob(4));
        var keys = document.IndexKeys(content.Path!, _hasInstants);
        keys = content.State == IndexState.Moving ? [.. keys, .. document.IndexKeys(content.Path!, hasInstants: false)] : keys;
        _old.Reset();
        return keys;
    }

    private sealed class Content(long number)
    {
        public long Number => number;

        public IndexState State { get; set; }

        /// <summary>The last id that was added while building.</summary>
        public string Filled { get; set; } = "";

        /// <summary>Number of documents added while building.</summary>
        public long Documents { get; set; }

        /// <summary>Null if the index was deleted.</summary>
        public string? Collection { get; set; }

        public MemberPath? Path { get; set; }

        /// <summary>The last entry checked while moving times. Not stored: after a start, the search begins again, and skips moved entries.</summary>
        public (byte[] Key, string Id) Moved { get; set; } = ([(byte)ValueKey.Kind.String, (byte)'0'], "");

        public bool Covers(string id) =>
            State is IndexState.Complete or IndexState.Moving || (State == IndexState.Building && string.CompareOrdinal(id, Filled) <= 0);
    }
}
