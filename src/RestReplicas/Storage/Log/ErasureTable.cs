using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>
/// The documents whose former versions were forgotten, for as long as the log has those versions. Entries are never rewritten, so readers
/// of the log ask here what they must leave out. Exists from <see cref="ClusterLevel.Erasure"/> on.
/// </summary>
internal sealed class ErasureTable(SqliteConnection connection)
{
    private bool _exists;
    private SqliteStatement? _find;

    /// <summary>
    /// The index of the last entry that forgot something, as of the last <see cref="Load"/> or <see cref="Add"/>; 0 if none.
    /// </summary>
    public long LastIndex { get; private set; }

    /// <summary>Reads <see cref="LastIndex"/> on any connection.</summary>
    public static long ReadLastIndex(SqliteConnection connection) =>
        FileFormat.Of(connection).HasErasure ? connection.QuerySingle<long>("SELECT ifnull(max(idx), 0) FROM erased") : 0;

    /// <summary>Reads from the file: at the start, after a rollback or a change of the level, and before a reader's questions.</summary>
    public void Load()
    {
        _exists = FileFormat.Of(connection).HasErasure;
        LastIndex = ReadLastIndex(connection);
    }

    /// <summary>Records that an entry forgets the versions of a document that were written before an index.</summary>
    public void Add(string collection, string id, long before, long index)
    {
        if (_exists)
        {
            connection.Execute(
                "INSERT OR REPLACE INTO erased (collection, id, written_before, idx) VALUES (@collection, @id, @before, @index)",
                new { collection, id, before, index });
            LastIndex = index;
        }
    }

    /// <summary>Whether the version that an entry wrote is forgotten.</summary>
    public bool Contains(string collection, string id, long index)
    {
        if (index >= LastIndex)
        {
            return false;
        }

        _find ??= connection.Prepare("SELECT 1 FROM erased WHERE collection = ?1 AND id = ?2 AND written_before > ?3");
        var isFound = _find.Bind(1, collection).Bind(2, id).Bind(3, index).Step();
        _find.Reset();
        return isFound;
    }

    /// <summary>Removes what is no longer needed after the log was trimmed.</summary>
    public void TrimThrough(long index)
    {
        if (LastIndex > 0)
        {
            connection.Execute("DELETE FROM erased WHERE idx <= @index", new { index });
        }
    }
}
