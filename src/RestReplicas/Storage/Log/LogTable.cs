using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>Writes the log: entries, and the first index of every term. Used inside transactions of the writer thread.</summary>
internal sealed partial class LogTable(SqliteConnection connection)
{
    /// <summary>The minimum number of terms that a restored cluster skips (PROTOCOL.md, Restored clusters).</summary>
    public const long RestoreTermGap = 1_000_000;

    private readonly SqliteStatement _append = connection.Prepare(
        "INSERT INTO log (idx, term, kind, timestamp, checksum, payload) VALUES (?1, ?2, ?3, ?4, ?5, ?6)");
    private readonly SqliteStatement _appendTerm = connection.Prepare("INSERT INTO terms (first, term) VALUES (?1, ?2)");
    private (long Base, long LastIndex, long LastTerm) _ends = ReadEnds(connection);

    /// <summary>The index before the first entry in the log.</summary>
    public long Base => _ends.Base;

    /// <summary>The index of the last entry; <see cref="Base"/> if the log is empty.</summary>
    public long LastIndex => _ends.LastIndex;

    public void Append(Entry entry)
    {
        Ensure.That(entry.Index == LastIndex + 1, "entries are appended without gaps");
        Ensure.That(entry.Term.Value >= _ends.LastTerm, "terms never fall along a log");
        Insert(entry);
        if (entry.Term.Value != _ends.LastTerm)
        {
            _appendTerm.Bind(1, entry.Index).Bind(2, entry.Term.Value).Run();
        }

        if (entry.Kind == EntryKind.Configuration)
        {
            // The first configuration assigns the disk to its cluster permanently.
            var cluster = ClusterConfiguration.Decode(entry.Payload.Span).Cluster.Value.ToByteArray();
            NodeRow.Change(connection, node =>
            {
                Ensure.That(node.Cluster?.SequenceEqual(cluster) ?? true, "a disk belongs to one cluster");
                return node with { Cluster = cluster };
            });
        }

        _ends.LastIndex = entry.Index;
        _ends.LastTerm = entry.Term.Value;
    }

    private void Insert(Entry entry) =>
        _append.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, (long)entry.Kind).Bind(4, entry.Timestamp)
            .Bind(5, entry.Checksum).Bind(6, entry.Payload.Span).Run();

    /// <summary>Reads <see cref="Base"/> from a database.</summary>
    public static long BaseOf(SqliteConnection connection)
    {
        using var query = new SqliteStatement(connection, "SELECT idx FROM base");
        query.Step();
        return query.Long(0);
    }

    /// <summary>Whether the log still has the first entry of a restored cluster.</summary>
    public static bool ContainsRestore(SqliteConnection connection)
    {
        using var query = new SqliteStatement(
            connection, "SELECT 1 FROM base WHERE (SELECT term FROM terms ORDER BY first DESC LIMIT 1) - base.term >= ?1");
        return query.Bind(1, RestoreTermGap).Step();
    }

    /// <summary>Loads the ends of the log from the database again, after a rollback.</summary>
    public void Load() => _ends = ReadEnds(connection);

    private static (long Base, long LastIndex, long LastTerm) ReadEnds(SqliteConnection connection) =>
        connection.QuerySingle<(long, long, long)>("""
            SELECT idx, ifnull((SELECT max(idx) FROM log), idx), ifnull((SELECT term FROM terms ORDER BY first DESC LIMIT 1), 0)
            FROM base
            """);
}
