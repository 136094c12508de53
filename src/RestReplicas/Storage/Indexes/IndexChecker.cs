using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// Checks that every document is in the complete indexes of its collection. A document that is missing there would be left out of lists
/// without any error, and the digest does not cover the contents of indexes. So would a document with an array in an index that is flat.
/// </summary>
/// <param name="damaged">Called with the number of an index that lacks a document, or is wrongly marked as flat.</param>
internal sealed class IndexChecker(SqliteConnection connection, Action<long> damaged)
{
    private readonly SqliteStatement _complete = connection.Prepare($"""
        SELECT {IndexDefinition.Columns} FROM indexes i JOIN index_contents c USING (number)
        WHERE c.state = {(int)IndexState.Complete}
        """);
    private readonly SqliteStatement _entry = connection.Prepare(
        "SELECT document FROM index_entries WHERE number = ?1 AND key = ?2 AND id = ?3");
    private readonly List<IndexDefinition> _inUse = [];
    private readonly HashSet<long> _flat = [];
    private Collation _collation;

    /// <summary>Reads which indexes are complete. Must be called in the transaction that then reads the documents.</summary>
    public void Begin()
    {
        _collation = FileFormat.Of(connection).Collation;
        _inUse.Clear();
        while (_complete.Step())
        {
            _inUse.Add(IndexDefinition.Read(_complete));
        }

        _complete.Reset();
        _flat.Clear();
        if (IndexShapeTable.Exists(connection))
        {
            var numbers = _inUse.Select(index => index.Number);
            _flat.UnionWith(numbers.Where(number => IndexShapeTable.Read(connection, number) == IndexShape.Flat));
        }
    }

    public void Check(string collection, long number, in ListedDocument document)
    {
        foreach (var index in _inUse)
        {
            if (index.Collection == collection && (!Contains(index, number, document) || BreaksShape(index, document)))
            {
                damaged(index.Number);
            }
        }
    }

    private bool BreaksShape(IndexDefinition index, in ListedDocument document) =>
        _collation < Collation.Unicode && _flat.Contains(index.Number) && index.Paths.CrossArrayIn(document.Body);

    private bool Contains(IndexDefinition index, long number, in ListedDocument document)
    {
        foreach (var key in index.Paths.KeysOf(document, _collation))
        {
            var isThere = _entry.Bind(1, index.Number).Bind(2, key).Bind(3, document.Id).Step() && _entry.Long(0) == number;
            _entry.Reset();
            if (!isThere)
            {
                return false;
            }
        }

        return true;
    }
}
