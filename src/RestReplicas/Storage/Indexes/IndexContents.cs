using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// The entries of the indexes: for every document of a collection, the key of the values at the paths, or a key for each member of an
/// array. Each node builds its own entries (PROTOCOL.md, Damage), with an <see cref="IndexBuild"/>. A change of a document that is already
/// in an index updates that index. The digest does not cover these entries, because they can be built again from the documents. Used inside
/// transactions of the writer thread.
/// </summary>
internal sealed partial class IndexContents(SqliteConnection connection)
{
    private static readonly List<Content> NoIndexes = [];
    private static readonly Comparer<Content> OldestFirst = Comparer<Content>.Create((one, other) => one.Number.CompareTo(other.Number));

    private readonly IndexEntryTable _entries = new(connection);
    private readonly RowFinder _rows = RowFinder.Prepare(connection);
    private readonly SqliteStatement _save = connection.Prepare(
        "INSERT OR REPLACE INTO index_contents (number, state, filled, documents) VALUES (?1, ?2, '', ?3)");
    private readonly SqliteStatement _drop = connection.Prepare("DELETE FROM index_contents WHERE number = ?1");
    private readonly SqliteStatement _documentsAfter = connection.Prepare(
        $"SELECT {DocumentRow.Present} FROM documents d WHERE collection = ?1 AND id > ?2 ORDER BY id");
    private readonly Dictionary<string, List<Content>> _contents = [];
    private readonly SortedSet<Content> _unfinished = new(OldestFirst);
    private bool _isLoaded;
    private Collation _collation;

    /// <summary>False if no index must be built or cleared, and no shape must be found. It does not read the file.</summary>
    public bool MayHaveWork => !_isLoaded || _unfinished.Count > 0 || _unchecked.Count > 0;

    /// <summary>Starts to build a new index.</summary>
    public void Begin(IndexDefinition index)
    {
        Load();
        var content = new Content(index.Number) { Collection = index.Collection, Paths = index.Paths };
        Register(content);
        Rebuild(content);
        if (_hasShapes)
        {
            _unchecked.Add(content);
        }
    }

    /// <summary>Starts to remove the entries of a deleted index.</summary>
    public void End(IndexDefinition index)
    {
        Load();
        var contents = _contents.GetValueOrDefault(index.Collection, NoIndexes);
        if (contents.Find(each => each.Number == index.Number) is not { } content)
        {
            return;
        }

        contents.Remove(content);
        if (contents is [])
        {
            _contents.Remove(index.Collection);
        }

        EndBuild(content);
        content.Collection = null;
        content.State = IndexState.Clearing;
        _unchecked.Remove(content);
        _unfinished.Add(content);
    }

    /// <summary>
    /// Discards the cached definitions and the builds. Must be called after a rollback, after a change of the level, and before the file is
    /// closed.
    /// </summary>
    public void Reset()
    {
        foreach (var content in _unfinished)
        {
            EndBuild(content);
        }

        _isLoaded = false;
    }

    public void Insert(string collection, long number, in ListedDocument document)
    {
        foreach (var content in Covering(collection, document.Id))
        {
            Add(content, content.Paths!.KeysOf(document, _collation), document.Id, number);
            NoteShape(content, document);
        }
    }

    /// <summary>Updates a document's index entries. Must be called before the old body is replaced.</summary>
    public void Replace(string collection, long number, in ListedDocument document)
    {
        var contents = Covering(collection, document.Id);
        if (contents is [])
        {
            return;
        }

        var old = _rows.Read(RowAddress.OfPresent(number)).ToListed(document.Id);
        foreach (var content in contents)
        {
            if (content.State == IndexState.Converting || !content.Paths!.AreWrittenAlike(old.Body, document.Body))
            {
                ReplaceKeys(content, OldKeys(old, content), number, document);
            }

            NoteShape(content, document);
        }

        _rows.Reset();
    }

    /// <summary>Removes a document's index entries. Must be called before the body is deleted.</summary>
    public void Delete(string collection, string id, long number)
    {
        var contents = Covering(collection, id);
        if (contents is [])
        {
            return;
        }

        var old = _rows.Read(RowAddress.OfPresent(number)).ToListed(id);
        foreach (var content in contents)
        {
            content.Build?.RecordChange(number);
            Remove(content, OldKeys(old, content), id);
        }

        _rows.Reset();
    }

    /// <summary>Clears and rebuilds a damaged index. It is not used until it is complete.</summary>
    public void Rebuild(long number)
    {
        Load();
        var found = _contents.Values.SelectMany(contents => contents).FirstOrDefault(content => content.Number == number);
        if (found is { IsUsable: true })
        {
            Rebuild(found);
        }
    }

    /// <summary>The indexes of the collection that have entries for the document, or must get them.</summary>
    private List<Content> Covering(string collection, string id)
    {
        Load();
        if (!_contents.TryGetValue(collection, out var contents))
        {
            return NoIndexes;
        }

        return contents.FindAll(content => content.Covers(id));
    }

    private void ReplaceKeys(Content content, IReadOnlyList<byte[]> oldKeys, long number, in ListedDocument document)
    {
        var keys = content.Paths!.KeysOf(document, _collation);
        if (content.State == IndexState.Converting || !keys.SequenceEqual(oldKeys, ValueKey.Comparer))
        {
            // Keep unchanged keys only in a complete index. An incomplete index may lack some of the old keys.
            var mayKeep = content.State == IndexState.Complete && content.Paths.HasEach;
            content.Build?.RecordChange(number);
            Remove(content, mayKeep ? oldKeys.Except(keys, ValueKey.Comparer) : oldKeys, document.Id);
            Add(content, mayKeep ? keys.Except(oldKeys, ValueKey.Comparer) : keys, document.Id, number);
        }
    }

    private void Load()
    {
        if (_isLoaded)
        {
            return;
        }

        _collation = FileFormat.Of(connection).Collation;
        _contents.Clear();
        _unfinished.Clear();
        var rows = connection.Query<(long Number, long State, long Documents, string? Collection, string? Path)>(
            """
            SELECT c.number, c.state, c.documents, i.collection, i.path
            FROM index_contents c LEFT JOIN indexes i USING (number)
            """);
        foreach (var row in rows)
        {
            var content = new Content(row.Number) { State = (IndexState)row.State, Documents = row.Documents };
            if (row.Collection is not null && IndexPaths.Parse(row.Path!) is { } paths)
            {
                content.Collection = row.Collection;
                content.Paths = paths;
                Register(content);
            }
            else
            {
                content.State = IndexState.Clearing;
            }

            if (content.State == IndexState.Building)
            {
                content.State = IndexState.Clearing;
                Save(content);
            }

            if (content.State != IndexState.Complete)
            {
                _unfinished.Add(content);
            }
        }

        LoadShapes();
        _isLoaded = true;
    }

    private void Register(Content content)
    {
        _contents.TryAdd(content.Collection!, []);
        _contents[content.Collection!].Add(content);
    }

    private void Save(Content content) =>
        _save.Bind(1, content.Number).Bind(2, (long)content.State).Bind(3, content.Documents).Run();

    private void Add(Content content, IEnumerable<byte[]> keys, string id, long number)
    {
        foreach (var key in keys)
        {
            _entries.Add(content.Number, new IndexEntry(key, id, number));
        }
    }

    private void Remove(Content content, IEnumerable<byte[]> keys, string id)
    {
        foreach (var key in keys)
        {
            if (!_entries.Remove(content.Number, key, id) && content.State == IndexState.Complete)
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
        content.Documents = 0;
        Save(content);
        _unfinished.Add(content);
    }

    /// <summary>Returns the keys under which the index may have the stored document.</summary>
    private IReadOnlyList<byte[]> OldKeys(in ListedDocument document, Content content) =>
        content.State == IndexState.Converting ? content.Paths!.KeysInAnyCollation(document) : content.Paths!.KeysOf(document, _collation);

    private sealed class Content(long number)
    {
        public long Number => number;

        public IndexState State { get; set; }

        /// <summary>
        /// The running build; null unless the index is being built. The index's state is <see cref="IndexState.Clearing"/> meanwhile.
        /// </summary>
        public IndexBuild? Build { get; set; }

        /// <inheritdoc cref="IndexBuild.Progress"/>
        public long Documents { get; set; }

        /// <summary>The index's collection; null if the index was deleted.</summary>
        public string? Collection { get; set; }

        public IndexPaths? Paths { get; set; }

        /// <summary>
        /// The last entry that the conversion has checked. It is not stored: after a start, the conversion begins again, and skips
        /// converted entries.
        /// </summary>
        public IndexEntry Converted { get; set; } = new([(byte)ValueKey.Kind.Missing], Id: "", Document: 0);

        public IndexShape Shape { get; set; }

        /// <summary>The last id that was read to find the shape. It is not stored: after a start, the search begins again.</summary>
        public string Checked { get; set; } = "";

        public bool IsUsable => State is IndexState.Complete or IndexState.Converting;

        public bool Covers(string id) => IsUsable || Build?.HasRead(id) == true;
    }
}
