using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Reader;

/// <summary>A read-only connection with its prepared statements.</summary>
internal sealed class ReadConnection(string file, PublishedStates states) : IDisposable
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

    public string File { get; } = file;

    public SqliteConnection Connection { get; } = SqliteConnections.OpenReader(file);

    public EntryReader Entries => _entries ??= new(Connection);

    public ChangeLogReader Changes => _changes ??= new(Connection, Entries);

    /// <summary>Reads in a transaction, whose queries all see the state at the position that <paramref name="read"/> gets.</summary>
    public T InTransaction<T>(Func<ReadConnection, Position, T> read)
    {
        Run("BEGIN");
        var result = read(this, PositionReader.ReadApplied(Connection));
        Run("COMMIT");
        return result;
    }

    /// <summary>Returns the state of the snapshot that this connection is reading. Throws <see cref="DamagedStateException"/>.</summary>
    /// <param name="applied">The applied position in that snapshot.</param>
    public CommittedState StateAt(Position applied) => states.Find(applied) ?? CommittedState.Read(Connection);

    /// <summary>Reads a document, even a hidden one. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    public (CommittedState State, StoredDocument? Document) FindDocument(string collection, string id)
    {
        _document ??= Connection.Prepare(DocumentQuery);
        try
        {
            _document.Bind(1, collection).Bind(2, id).Step();
            var state = StateAt(new Position(new Term(_document.Long(AppliedTerm)), _document.Long(AppliedIndex)));
            var row = new DocumentRow(_document);
            if (!row.Exists)
            {
                return (state, null);
            }

            var document = row.ToListed(id);
            row.Verify(collection, document);
            return (state, row.ToDocument(document));
        }
        finally
        {
            _document.Reset();
        }
    }

    public void Dispose() => Connection.Dispose();

    private void Run(string sql)
    {
        using var statement = Connection.Rent(sql);
        statement.Run();
    }
}
