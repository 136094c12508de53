using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// Writes the definitions of indexes, which are replicated and covered by the digest. Used inside transactions of the writer thread.
/// </summary>
internal sealed class IndexTable(SqliteConnection connection, RunningDigest digest, IndexContents contents)
{
    /// <summary>
    /// The limit per collection, because each index adds work to every write. It must be the same on every node, so it is not a setting.
    /// </summary>
    public const int MaxIndexes = 16;

    private readonly SqliteStatement _find = connection.Prepare(
        $"SELECT {IndexDefinition.Columns} FROM indexes i WHERE i.collection = ?1 AND i.name = ?2");
    private readonly SqliteStatement _insert = connection.Prepare(
        "INSERT INTO indexes (number, collection, name, path, term, updated_at, hash) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)");
    private readonly SqliteStatement _delete = connection.Prepare("DELETE FROM indexes WHERE number = ?1");

    public Outcome Apply(Change change, Entry entry)
    {
        var found = Find(change.Collection, change.Id);
        switch (change)
        {
            case Change.PutIndex put when found?.Paths.Text == put.Path:
                return Done(ChangeResult.Replaced, put);
            case Change.PutIndex when found is null && NamesIn(change.Collection).Count >= MaxIndexes:
                return new Outcome.TooManyIndexes();
            case Change.PutIndex put:
                Remove(found);
                Insert(new(put.Collection, put.Id, Parse(put.Path), entry.Position, entry.Timestamp));
                return Done(found is null ? ChangeResult.Created : ChangeResult.Replaced, put);
            case Change.DeleteIndex when found is null:
                return new Outcome.NotFound(0);
            default:
                Remove(found);
                return Done(ChangeResult.Deleted, change);
        }
    }

    public List<string> NamesIn(string collection) =>
        connection.Query<string>("SELECT name FROM indexes WHERE collection = @collection", new { collection }).AsList();

    private static Outcome.Done Done(ChangeResult result, Change change) => new([result], [change.Id]);

    private static IndexPaths Parse(string paths) => IndexPaths.Parse(paths) ?? throw new InvariantBrokenException("an index is on paths");

    private IndexDefinition? Find(string collection, string name)
    {
        try
        {
            return _find.Bind(1, collection).Bind(2, name).Step() ? IndexDefinition.Read(_find) : null;
        }
        finally
        {
            _find.Reset();
        }
    }

    private void Insert(IndexDefinition index)
    {
        _insert.Bind(1, index.Number).Bind(2, index.Collection).Bind(3, index.Name).Bind(4, index.Paths.Text)
            .Bind(5, index.Version.Term.Value).Bind(6, index.UpdatedAt).Bind(7, index.Hash).Run();
        digest.Add(DigestTable.Indexes, index.Number, index.Hash);
        contents.Begin(index);
    }

    private void Remove(IndexDefinition? index)
    {
        if (index is not null)
        {
            _delete.Bind(1, index.Number).Run();
            digest.Remove(DigestTable.Indexes, index.Number, index.Hash);
            contents.End(index);
        }
    }
}
