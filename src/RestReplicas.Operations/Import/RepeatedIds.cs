using Microsoft.Data.Sqlite;
using RestReplicas.Operations.Import.Sending;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Operations.Import;

/// <summary>
/// Finds the records that have the id of an earlier record. The ids are in a temporary database, which SQLite moves to a file when its
/// cache is full.
/// </summary>
internal sealed class RepeatedIds : IDisposable
{
    private const string Setup = """
        PRAGMA journal_mode = OFF;
        PRAGMA cache_size = -32768;
        CREATE TABLE ids (name TEXT PRIMARY KEY, file INTEGER, line INTEGER) WITHOUT ROWID;
        BEGIN;
        """;

    private readonly SqliteConnection _database = new("Data Source=;Pooling=False");
    private readonly ImportOptions _options;
    private readonly SqliteStatement _insert;
    private readonly SqliteStatement _find;
    private readonly List<string> _files = [];
    private long _count;
    private string? _failure;

    public RepeatedIds(ImportOptions options)
    {
        _options = options;
        _database.Open();
        using var setup = new SqliteCommand(Setup, _database);
        setup.ExecuteNonQuery();
        _insert = new SqliteStatement(_database, "INSERT OR IGNORE INTO ids VALUES (?1, ?2, ?3)");
        _find = new SqliteStatement(_database, "SELECT file, line FROM ids WHERE name = ?1");
    }

    /// <summary>Records the document's id. Returns false, and tells the user, if an earlier record has that id.</summary>
    public bool TryAdd(Outgoing document)
    {
        try
        {
            if (_failure is not null || Insert(document) is not { } earlier)
            {
                return true;
            }

            ImportReport.Show(++_count, $"{document.File}: line {document.Line} has the same id as {earlier}: {document.Id}");
            return false;
        }
        catch (SqliteException e)
        {
            _failure = e.Message;
            return true;
        }
    }

    public IEnumerable<string> Summarize()
    {
        if (_count > 0)
        {
            yield return $"{_count:N0} records have the same id as an earlier one. Of the records with one id, only the "
                + $"{(_options.Replace ? "last" : "first")} is kept."
                + (_options.Read.Id is null ? "" : " To keep all, choose another --id, or none.");
        }

        if (_failure is not null)
        {
            yield return $"Not all ids were checked for repetitions, because a temporary file in TMPDIR failed: {_failure}";
        }
    }

    public void Dispose()
    {
        _insert.Dispose();
        _find.Dispose();
        _database.Dispose();
    }

    /// <summary>A later export is meant to replace the documents of an earlier one, so its ids count separately.</summary>
    private string NameOf(string collection, string id) =>
        $"{(_options is { Replace: true, Read.Id: null } ? _files.Count : 0)}/{collection}/{id}";

    /// <returns>The place of the earlier record; null if the id is new.</returns>
    private string? Insert(Outgoing document)
    {
        if (_files.LastOrDefault() != document.File)
        {
            _files.Add(document.File);
        }

        var name = NameOf(document.Collection, document.Id);
        _insert.Bind(1, name).Bind(2, _files.Count - 1).Bind(3, document.Line).Run();
        if (_insert.Changed > 0)
        {
            return null;
        }

        _find.Bind(1, name).Step();
        var file = _files[(int)_find.Long(0)];
        var line = _find.Long(1);
        _find.Reset();
        if (file != document.File)
        {
            return $"line {line} of {file}";
        }

        return line == document.Line ? "an earlier record in that line" : $"line {line}";
    }
}
