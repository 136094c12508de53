using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Reader;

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

    public string File { get; } = file;

    public SqliteConnection Connection { get; } = SqliteConnections.OpenReader(file);

    public EntryReader Entries => _entries ??= new(Connection);

    public ChangeLogReader Changes => _changes ??= new(Connection, Entries);

    /// <summary>The times that this state compares as instants.</summary>
    public InstantForms Instants => FileFormat.Of(Connection).Instants;

    /// <summary>Reads in a transaction, whose queries all see the state at the position that <paramref name="read"/> gets.</summary>
    public T InTransaction<T>(Func<ReadConnection, Position, T> read)
    {
        Run("BEGIN");
        var result = read(this, ReadApplied());
        Run("COMMIT");
        return result;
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

    private Position ReadApplied()
    {
        using var applied = Connection.Rent("SELECT term, idx FROM applied");
        applied.Step();
        return new Position(new Term(applied.Long(0)), applied.Long(1));
    }

    private void Run(string sql)
    {
        using var statement = Connection.Rent(sql);
        statement.Run();
    }
}
