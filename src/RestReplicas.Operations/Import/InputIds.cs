using Microsoft.Data.Sqlite;
using RestReplicas.Operations.Common;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Operations.Import;

/// <summary>
/// The ids of the whole input. The first question reads all of them into a temporary database, which SQLite moves to a file when its cache
/// is full. An import without ids of two spellings asks none.
/// </summary>
/// <param name="readIds">Reads the input from its beginning.</param>
internal sealed class InputIds(Func<IEnumerable<(string Collection, string Id)>> readIds) : IDisposable
{
    private const string Setup = """
        PRAGMA journal_mode = OFF;
        PRAGMA cache_size = -32768;
        CREATE TABLE ids (collection TEXT, id TEXT, PRIMARY KEY (collection, id)) WITHOUT ROWID;
        BEGIN;
        """;

    /// <summary>Reading this many ids takes about a second.</summary>
    private const int AnnouncedFrom = 200_000;

    private readonly SqliteConnection _database = new("Data Source=;Pooling=False");
    private SqliteStatement? _find;

    /// <exception cref="UserErrorException">The temporary file has failed.</exception>
    public bool Contains(string collection, string id)
    {
        try
        {
            _find ??= ReadAll();
            var isFound = _find.Bind(1, collection).Bind(2, id).Step();
            _find.Reset();
            return isFound;
        }
        catch (SqliteException e)
        {
            throw new UserErrorException(
                $"The ids cannot be stored in a temporary file: {e.Message} Set TMPDIR to a folder with more space.");
        }
    }

    public void Dispose()
    {
        _find?.Dispose();
        _database.Dispose();
    }

    private SqliteStatement ReadAll()
    {
        _database.Open();
        using var setup = new SqliteCommand(Setup, _database);
        setup.ExecuteNonQuery();
        using var insert = new SqliteStatement(_database, "INSERT OR IGNORE INTO ids VALUES (?1, ?2)");
        var count = 0L;
        foreach (var (collection, id) in readIds())
        {
            insert.Bind(1, collection).Bind(2, id).Run();
            if (++count == AnnouncedFrom)
            {
                ProgressBar.Say("Some ids have two spellings. The import continues when it has read all ids.");
            }
        }

        return new SqliteStatement(_database, "SELECT 1 FROM ids WHERE collection = ?1 AND id = ?2");
    }
}
