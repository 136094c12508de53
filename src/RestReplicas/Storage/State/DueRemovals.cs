using Dapper;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.State;

/// <summary>The hidden documents that a leader has to remove next.</summary>
/// <param name="Emptied">
/// The change that removes the marker of their emptied collection, after all its documents. Null if the documents have expired.
/// </param>
/// <param name="Next">When the next removal is due, in Unix milliseconds, perhaps in the past; null if there is nothing to remove.</param>
public sealed record DueRemovals(IReadOnlyList<Change.RemoveHidden> Due, Change.RemoveHidden? Emptied, long? Next)
{
    /// <summary>Who emptied the collection; null if that is unknown, or if the documents have expired.</summary>
    public string? Author { get; private init; }

    /// <summary>Whether the documents are as many, or as large, as one step may remove.</summary>
    public bool IsFull { get; private init; }

    /// <summary>
    /// Returns the documents of an emptied collection, or else those that had expired at <paramref name="now"/>, as many as belong to one
    /// <see cref="RemovalStep"/>.
    /// </summary>
    /// <param name="before">The previous result, if all its documents have been removed; otherwise null.</param>
    internal static DueRemovals Read(SqliteConnection connection, long now, DueRemovals? before, int most, ConstraintSet constraints)
    {
        if (!FileFormat.Of(connection).HasExpiry)
        {
            return new([], Emptied: null, Next: null);
        }

        var (collection, index) = connection.QueryFirstOrDefault<(string?, long)>(
            "SELECT collection, idx FROM removals WHERE at = 0 LIMIT 1");
        return collection is null
            ? ReadExpired(connection, now, most, constraints)
            : ReadEmptied(connection, collection, index, before, most, constraints);
    }

    /// <param name="index">The index of the entry that emptied the collection.</param>
    private static DueRemovals ReadEmptied(
        SqliteConnection connection, string collection, long index, DueRemovals? before, int most, ConstraintSet constraints)
    {
        var marker = new Change.RemoveHidden(collection, Id: "", new Position(new Term(0), index));
        var after = before?.Emptied == marker ? before.Due[^1].Id : "";
        var (due, isFull) = Query(
            connection,
            most,
            constraints,
            """
            SELECT collection, id, term, idx, length(body) FROM documents
            WHERE collection = @collection AND id > @after AND idx < @index ORDER BY id LIMIT @most
            """,
            new { collection, after, index, most });
        return new(due is [] ? [marker] : due, marker, Next: 0) { Author = ReadAuthor(connection, collection), IsFull = isFull };
    }

    /// <summary>
    /// Returns who emptied a collection. The rows of several emptyings are removed together, so they have an author only if all emptyings
    /// have the same author.
    /// </summary>
    private static string? ReadAuthor(SqliteConnection connection, string collection)
    {
        if (!FileFormat.Of(connection).HasAuthors)
        {
            return null;
        }

        var authors = connection.Query<string?>(
            "SELECT DISTINCT author FROM emptied LEFT JOIN emptiers USING (idx) WHERE collection = @collection", new { collection });
        return authors.AsList() is [var only] ? only : null;
    }

    private static DueRemovals ReadExpired(SqliteConnection connection, long now, int most, ConstraintSet constraints)
    {
        var (due, isFull) = Query(
            connection,
            most,
            constraints,
            """
            SELECT r.collection, r.id, d.term, d.idx, length(d.body)
            FROM (SELECT * FROM removals WHERE at <= @now ORDER BY at LIMIT @most) r
            JOIN documents d ON d.collection = r.collection AND d.id = r.id
            """,
            new { now, most });
        return new(due, Emptied: null, connection.QuerySingle<long?>("SELECT min(at) FROM removals")) { IsFull = isFull };
    }

    private static (List<Change.RemoveHidden> Due, bool IsFull) Query(
        SqliteConnection connection, int most, ConstraintSet constraints, string sql, object values)
    {
        var found = connection.Query<(string Collection, string Id, long Term, long Index, long Bytes)>(sql, values);
        var rows = RemovalStep.Take(found, row => WeightOf(constraints[row.Collection], row.Bytes));
        var due = rows.ConvertAll(row => new Change.RemoveHidden(row.Collection, row.Id, new Position(new Term(row.Term), row.Index)));
        var weight = rows.Sum(row => WeightOf(constraints[row.Collection], row.Bytes));
        return (due, IsFull: rows.Count == most || weight >= RemovalStep.MaxBytes);
    }

    /// <summary>
    /// Returns what a document counts toward the size of a step, which also releases only so many values of unique indexes.
    /// </summary>
    private static long WeightOf(CollectionConstraints constraints, long bytes) =>
        Math.Max(bytes, constraints.MaxValuesIn(bytes) * RemovalStep.MaxBytes / UniqueDefinition.MaxValuesInEntry);
}
