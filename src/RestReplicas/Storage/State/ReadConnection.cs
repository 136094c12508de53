using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.State;

/// <summary>A read-only connection with its prepared statements.</summary>
internal sealed class ReadConnection(string file) : IDisposable
{
    /// <summary>Selects the document, if it exists, and the applied position in one row: one statement reads a single state.</summary>
    private const string DocumentQuery = $"""
        SELECT {DocumentRow.Present}, a.term, a.idx
        FROM applied a LEFT JOIN documents d ON d.collection = ?1 AND d.id = ?2
        """;

    private const int AppliedTerm = DocumentRow.FirstAppended;
    private const int AppliedIndex = AppliedTerm + 1;

    private SqliteStatement? _document;
    private EntryReader? _entries;
    private ChangeLogReader? _changes;
    private bool _hasInstants;

    public string File { get; } = file;

    public SqliteConnection Connection { get; } = SqliteConnections.OpenReader(file);

    public EntryReader Entries => _entries ??= new(Connection);

    public ChangeLogReader Changes => _changes ??= new(Connection, Entries);

    /// <summary>
    /// Whether the cluster has reached <see cref="ClusterLevel.Instants"/>. The level never falls, so a true result is cached.
    /// </summary>
    public bool HasInstants
    {
        get
        {
            if (!_hasInstants)
            {
                _hasInstants = Schema.LevelOf(Connection) >= ClusterLevel.Instants;
            }

            return _hasInstants;
        }
    }

    /// <summary>Reads a document, even a hidden one. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    public (Position Applied, StoredDocument? Document) FindDocument(string collection, string id)
    {
        _document ??= Connection.Prepare(DocumentQuery);
        try
        {
            _document.Bind(1, collection).Bind(2, id).Step();
            var applied = new Position(new Term(_document.Long(AppliedTerm)), _document.Long(AppliedIndex));
            var row = new DocumentRow(_document);
            if (!row.Exists)
            {
                return (applied, null);
            }

            var document = row.ToListed(id);
            row.Verify(collection, document);
            return (applied, row.ToDocument(document));
        }
        finally
        {
            _document.Reset();
        }
    }

    public void Dispose() => Connection.Dispose();
}
