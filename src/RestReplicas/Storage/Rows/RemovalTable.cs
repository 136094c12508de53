using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

/// <summary>
/// The documents that expire, with their time, and a marker for each emptied collection, with time 0 and no id. The digest does not cover
/// this table, because it follows from the documents and the log. Used inside transactions of the writer thread, from
/// <see cref="ClusterLevel.Expiry"/> on.
/// </summary>
internal sealed class RemovalTable(SqliteConnection connection)
{
    private SqliteStatement? _add;
    private SqliteStatement? _remove;

    /// <summary>The hidden documents at the entry that is being applied.</summary>
    public HiddenDocuments Hidden { get; private set; } = HiddenDocuments.None;

    /// <summary>Reads the hidden documents from the database, at the start and after a rollback.</summary>
    public void Load() => Hidden = HiddenDocuments.Read(connection);

    public void Advance(long now) => Hidden = Hidden with { Now = now };

    public void Add(long at, string collection, string id, long index)
    {
        _add ??= connection.Prepare("INSERT OR REPLACE INTO removals (at, collection, id, idx) VALUES (?1, ?2, ?3, ?4)");
        _add.Bind(1, at).Bind(2, collection).Bind(3, id).Bind(4, index).Run();
    }

    public void Remove(long at, string collection, string id)
    {
        _remove ??= connection.Prepare("DELETE FROM removals WHERE at = ?1 AND collection = ?2 AND id = ?3");
        _remove.Bind(1, at).Bind(2, collection).Bind(3, id).Run();
    }

    /// <summary>Hides all documents of the collection from before this entry.</summary>
    public void Empty(string collection, long index)
    {
        Add(at: 0, collection, id: "", index);
        Hidden = Hidden with { Emptied = Hidden.Emptied.SetItem(collection, index) };
    }

    /// <summary>Removes an emptied collection's marker after its old rows, unless a later entry has emptied the collection again.</summary>
    public void Finish(string collection, long index)
    {
        if (Hidden.Emptied.GetValueOrDefault(collection) == index)
        {
            Remove(at: 0, collection, id: "");
            Hidden = Hidden with { Emptied = Hidden.Emptied.Remove(collection) };
        }
    }
}
