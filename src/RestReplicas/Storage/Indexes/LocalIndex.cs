using RestReplicas.Model.Values;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>The state of an index on this node. The numbers are stored.</summary>
internal enum IndexState
{
    /// <summary>
    /// The index's entries are incomplete. After a start, they are removed, and the index is built again unless it was deleted.
    /// </summary>
    Clearing = 0,

    /// <summary>Only earlier releases store this: the index has the documents up to an id. It is built again.</summary>
    Building = 1,

    /// <summary>The index has exactly the entries of every document of its collection.</summary>
    Complete = 2,

    /// <summary>
    /// The index has an entry for every value, but was filled at a level with another <see cref="Collation"/>. Its entries get their new
    /// keys one by one. Meanwhile, lists look for both kinds of keys.
    /// </summary>
    Converting = 3,
}

/// <summary>An index, and how far this node has built it.</summary>
/// <param name="Documents">See <see cref="IndexBuild.Progress"/>.</param>
internal sealed record LocalIndex(IndexDefinition Definition, IndexState State, long Documents)
{
    private const string WithShapes = $"""
        SELECT {IndexDefinition.Columns}, c.state, c.documents, s.shape
        FROM indexes i LEFT JOIN index_contents c USING (number) LEFT JOIN index_shapes s USING (number)
        WHERE i.collection = ?1 ORDER BY i.name
        """;

    private const string WithoutShapes = $"""
        SELECT {IndexDefinition.Columns}, c.state, c.documents, NULL FROM indexes i LEFT JOIN index_contents c USING (number)
        WHERE i.collection = ?1 ORDER BY i.name
        """;

    public bool IsUsable => State is IndexState.Complete or IndexState.Converting;

    /// <summary>
    /// Whether it is certain that no document under the key "missing" has an array on the way of a path (<see cref="ArrayCrossing"/>), in
    /// the state that this was read from. From <see cref="Collation.Unicode"/> on, such documents have a key of their own.
    /// </summary>
    public bool IsFlat { get; init; }

    /// <summary>Reads the indexes of a collection, ordered by name.</summary>
    public static List<LocalIndex> ReadAll(SqliteConnection connection, string collection)
    {
        const int StateColumn = IndexDefinition.FirstAppended;
        const int DocumentsColumn = StateColumn + 1;
        const int ShapeColumn = StateColumn + 2;
        using var rows = connection.Rent(IndexShapeTable.Exists(connection) ? WithShapes : WithoutShapes);
        rows.Bind(1, collection);
        var indexes = new List<LocalIndex>();
        while (rows.Step())
        {
            var index = new LocalIndex(IndexDefinition.Read(rows), (IndexState)rows.Long(StateColumn), rows.Long(DocumentsColumn));
            var isFlat = index.IsUsable && (IndexShape)rows.Long(ShapeColumn) == IndexShape.Flat;
            indexes.Add(index with { IsFlat = isFlat });
        }

        return indexes;
    }

    /// <param name="collectionSize">The number of documents in the collection.</param>
    public StoredIndex ToStored(long collectionSize)
    {
        double? progress = IsUsable ? null : Math.Min(0.99, (double)Documents / Math.Max(1, collectionSize));
        return new(Definition.Name, [.. Definition.Paths.Paths.Select(path => path.Text)], Definition.Version, progress);
    }
}
