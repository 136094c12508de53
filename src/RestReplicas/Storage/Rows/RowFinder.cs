using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

/// <summary>Reads rows by their address.</summary>
/// <param name="readsHistory">
/// False to read only present documents. Files of earlier levels lack the tables that tell when a version ended.
/// </param>
internal sealed class RowFinder(SqliteConnection connection, bool readsHistory) : IDisposable
{
    private const string ByNumber = "FROM documents d WHERE d.number = ?1";

    private readonly SqliteStatement _present =
        connection.Rent(readsHistory ? $"SELECT {DocumentRow.PresentWithEnd} {ByNumber}" : $"SELECT {DocumentRow.Present} {ByNumber}");
    private SqliteStatement? _former;

    private SqliteStatement Former => _former ??= new(connection, $"SELECT {DocumentRow.Former} FROM versions d WHERE d.number = ?1");

    /// <summary>Returns a finder of present documents that is disposed with its connection.</summary>
    public static RowFinder Prepare(SqliteConnection connection) => new(connection, readsHistory: false);

    /// <summary>
    /// Returns null if the row is no longer stored. The row is valid until the next one is read, or until <see cref="Reset"/>.
    /// </summary>
    public DocumentRow? Find(RowAddress address)
    {
        var query = address.IsFormer ? Former : _present;
        query.Reset();
        return query.Bind(1, address.Number).Step() ? new DocumentRow(query) : null;
    }

    /// <summary>Reads a row whose address was found in the same transaction.</summary>
    public DocumentRow Read(RowAddress address) =>
        Find(address) ?? throw new DamagedStateException($"The row {address.Number} of a document is missing.");

    /// <summary>Releases the row that was read last. A writer must do so before it changes that row or commits.</summary>
    public void Reset()
    {
        _present.Reset();
        _former?.Reset();
    }

    public void Dispose()
    {
        _present.Dispose();
        _former?.Dispose();
    }
}
