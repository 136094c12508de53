using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Reader;

/// <summary>A read-only connection with its prepared statements.</summary>
internal sealed class ReadConnection(string file, SqliteConnection connection, PublishedStates states) : IDisposable
{
    /// <summary>Selects the document, if it exists, and the applied position in one row: one statement reads a single state.</summary>
    private const string DocumentQuery = $"""
        SELECT {DocumentRow.Present}, a.term, a.idx
        FROM applied a LEFT JOIN documents d ON d.collection = ?1 AND d.id = ?2
        """;

    private const int AppliedTerm = DocumentRow.FirstAppended;
    private const int AppliedIndex = AppliedTerm + 1;

    private ReadAhead? _readAhead;
    private SqliteStatement? _document;
    private EntryReader? _entries;
    private ChangeLogReader? _changes;

    public string File { get; } = file;

    public SqliteConnection Connection { get; } = connection;

    public EntryReader Entries => _entries ??= new(Connection);

    public ChangeLogReader Changes => _changes ??= new(Connection, Entries);

    /// <summary>Reads in a transaction, whose queries all see the state at the position that <paramref name="read"/> gets.</summary>
    public T InTransaction<T>(Func<ReadConnection, Position, T> read)
    {
        var result = read(this, Begin());
        End();
        return result;
    }

    /// <summary>Begins a transaction, and returns the applied position of its state.</summary>
    public Position Begin()
    {
        Run("BEGIN");
        var applied = PositionReader.ReadApplied(Connection);
        _readAhead ??= new(Connection);
        _readAhead.Begin();
        return applied;
    }

    /// <summary>Ends the transaction. Returns false if that fails, as after a failed read.</summary>
    public bool TryEnd()
    {
        try
        {
            End();
            return true;
        }
        catch (SqliteException)
        {
            return false;
        }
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

    public void Dispose()
    {
        _readAhead?.Dispose();
        Connection.Dispose();
    }

    private void End()
    {
        _readAhead?.End();
        Run("COMMIT");
    }

    private void Run(string sql)
    {
        using var statement = Connection.Rent(sql);
        statement.Run();
    }
}
