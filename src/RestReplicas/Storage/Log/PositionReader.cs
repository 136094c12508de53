using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>Tells what became of the entry at a position. Must be called in the transaction that has read the applied position.</summary>
internal static class PositionReader
{
    public static Position ReadApplied(SqliteConnection connection)
    {
        using var applied = connection.Rent("SELECT term, idx FROM applied");
        applied.Step();
        return new Position(new Term(applied.Long(0)), applied.Long(1));
    }

    public static PositionState StateOf(SqliteConnection connection, Position applied, Position position)
    {
        var term = connection.QuerySingleOrDefault<long>(
            "SELECT term FROM terms WHERE first <= @Index ORDER BY first DESC LIMIT 1", new { position.Index });
        var hasTerm = term == position.Term.Value;
        if (position.Index <= applied.Index)
        {
            return hasTerm ? StateOfApplied(connection, position.Index) : new PositionState.Lost();
        }

        if (position.Term < applied.Term)
        {
            return new PositionState.Lost(); // entries above the applied one have its term or a later one
        }

        var last = connection.QuerySingle<long>("SELECT ifnull(max(idx), 0) FROM log");
        return hasTerm && position.Index <= last ? new PositionState.Pending() : new PositionState.Unknown();
    }

    /// <summary>Whether the log has this term, or one so shortly before it that this node may only lag behind.</summary>
    public static bool MayHaveTerm(SqliteConnection connection, Term term) =>
        connection.QuerySingle<bool>("SELECT EXISTS (SELECT 1 FROM terms WHERE term BETWEEN @Value - 1000 AND @Value)", new { term.Value });

    private static PositionState StateOfApplied(SqliteConnection connection, long index)
    {
        if (index > 0 && index <= connection.QuerySingle<long>("SELECT idx FROM base"))
        {
            return new PositionState.Forgotten();
        }

        using var rows = new SqliteStatement(connection, OutcomeRow.Query);
        var outcomes = new Dictionary<long, Outcome>();
        if (rows.Bind(1, index).Step())
        {
            OutcomeRow.Read(rows, outcomes);
        }

        return new PositionState.Committed(outcomes.GetValueOrDefault(index));
    }
}
