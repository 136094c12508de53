using RestReplicas.Model.Values;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>What a node knows of the arrays on the way of an index's paths (<see cref="ArrayCrossing"/>). The numbers are stored.</summary>
internal enum IndexShape
{
    /// <summary>The index was filled below <see cref="ClusterLevel.FlatIndexes"/>, and its documents have not been checked since.</summary>
    Unknown = 0,

    /// <summary>No document under the key "missing" has an array in the middle of an indexed path.</summary>
    Flat = 1,

    /// <summary>A document under "missing" has or had such an array. This shape stays until the index is converted or rebuilt.</summary>
    CrossesArrays = 2,
}

/// <summary>
/// The table <c>index_shapes</c>, which exists from <see cref="ClusterLevel.FlatIndexes"/> on. A row changes in the transaction that
/// changes the index's entries, so it is true for every state that can be read or copied. An index of unknown shape has no row.
/// </summary>
internal static class IndexShapeTable
{
    public static bool Exists(SqliteConnection connection) => FileFormat.Of(connection).HasIndexShapes;

    public static IndexShape Read(SqliteConnection connection, long index)
    {
        using var row = connection.Rent("SELECT shape FROM index_shapes WHERE number = ?1");
        return row.Bind(1, index).Step() ? (IndexShape)row.Long(0) : IndexShape.Unknown;
    }

    public static void Write(SqliteConnection connection, long index, IndexShape shape)
    {
        using var write = connection.Rent("INSERT OR REPLACE INTO index_shapes (number, shape) VALUES (?1, ?2)");
        write.Bind(1, index).Bind(2, (long)shape).Run();
    }

    public static void Remove(SqliteConnection connection, long index)
    {
        using var remove = connection.Rent("DELETE FROM index_shapes WHERE number = ?1");
        remove.Bind(1, index).Run();
    }
}
