using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>The entries of one request, in the table <c>steps</c>. An instance is valid inside one transaction.</summary>
internal sealed class RequestSteps(SqliteConnection connection, RequestName request)
{
    private const string OfRequest = "FROM steps WHERE first = ?1 AND first_term = ?2";

    public long First => request.First.Index;

    /// <summary>The index of the last entry; 0 if none is recorded.</summary>
    public long Last { get; } = request.HasSteps ? ReadLast(connection, request.First) : request.First.Index;

    /// <summary>Records a step of a bulk change.</summary>
    public static void Add(SqliteConnection connection, Position step, Position? firstStep)
    {
        // The first step comes from a client's cursor. A row that names a later entry might never be trimmed.
        var first = firstStep?.Index < step.Index ? firstStep.Value : step;
        using var insert = connection.Rent("INSERT INTO steps VALUES (?1, ?2, ?3)");
        insert.Bind(1, first.Index).Bind(2, first.Term.Value).Bind(3, step.Index).Run();
    }

    /// <summary>Removes the requests that began before an index.</summary>
    public static void Trim(SqliteConnection connection, long index) =>
        connection.Execute("DELETE FROM steps WHERE first < @index", new { index });

    public bool Include(long index)
    {
        if (index < First || index > Last)
        {
            return false;
        }

        if (index == Last)
        {
            return true;
        }

        using var find = connection.Rent($"SELECT 1 {OfRequest} AND idx = ?3");
        return find.Bind(1, First).Bind(2, request.First.Term.Value).Bind(3, index).Step();
    }

    /// <summary>Returns the request's first step after an index; null if none is recorded.</summary>
    public Position? FindAfter(long index)
    {
        using var find = connection.Rent(
            $"""
            SELECT (SELECT term FROM terms WHERE terms.first <= idx ORDER BY terms.first DESC LIMIT 1), idx
            {OfRequest} AND idx > ?3 ORDER BY idx LIMIT 1
            """);
        var isFound = find.Bind(1, First).Bind(2, request.First.Term.Value).Bind(3, index).Step();
        return isFound ? new Position(new Term(find.Long(0)), find.Long(1)) : null;
    }

    public bool HaveEnded(DocumentRow version) => version.End is { } end && Include(end.Index);

    public bool HaveCreated(DocumentRow version) => version.Meta.IsCreation && Include(version.Version.Index);

    /// <summary>Returns the index of the last entry up to an index, which must not be lower than <see cref="First"/>.</summary>
    public long LastThrough(long index)
    {
        using var find = connection.Rent($"SELECT idx {OfRequest} AND idx <= ?3 ORDER BY idx DESC LIMIT 1");
        return request.HasSteps && find.Bind(1, First).Bind(2, request.First.Term.Value).Bind(3, index).Step() ? find.Long(0) : First;
    }

    private static long ReadLast(SqliteConnection connection, Position first)
    {
        using var find = connection.Rent($"SELECT idx {OfRequest} ORDER BY idx DESC LIMIT 1");
        return find.Bind(1, first.Index).Bind(2, first.Term.Value).Step() ? find.Long(0) : 0;
    }
}
