using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage;

/// <summary>The format of a database: which tables it has, and by which rules they are filled.</summary>
/// <param name="Level">The cluster level that the format belongs to.</param>
internal readonly record struct FileFormat(int Level)
{
    /// <summary>The version of the first level. Each further level increases it by one.</summary>
    private const int FirstVersion = 6;

    public static FileFormat First => new(ClusterLevel.First);

    /// <summary>The newest format that this release opens.</summary>
    public static FileFormat Newest => new(OfferedLevel.Value);

    /// <summary>The number in the file's header (PRAGMA user_version).</summary>
    public int Version => FirstVersion + Level - ClusterLevel.First;

    public bool HasHashedVotes => Level >= ClusterLevel.HashedVotes;

    public bool HasKeysInMemory => Level >= ClusterLevel.KeysInMemory;

    public bool HasExpiry => Level >= ClusterLevel.Expiry;

    public bool HasHistory => Level >= ClusterLevel.History;

    public bool HasExactUndo => Level >= ClusterLevel.ExactUndo;

    public bool HasAuthors => Level >= ClusterLevel.Authors;

    public bool HasErasure => Level >= ClusterLevel.Erasure;

    public bool HasConstraints => Level >= ClusterLevel.Constraints;

    public bool HasIndexShapes => Level >= ClusterLevel.FlatIndexes;

    public bool HasLives => Level >= ClusterLevel.Lives;

    public bool HasRevocations => Level >= ClusterLevel.Revocations;

    public bool HasRequestNames => Level >= ClusterLevel.RequestNames;

    public bool HasBulkRecords => Level >= ClusterLevel.BulkRecords;

    public bool HasAllVersions => Level >= ClusterLevel.AllVersions;

    public Collation Collation => Collations.At(Level);

    /// <summary>Reads the format from the file's header. Inside a transaction, it is that of the transaction's state.</summary>
    public static FileFormat Of(SqliteConnection connection)
    {
        using var version = connection.Rent("PRAGMA user_version");
        version.Step();
        return new((int)version.Long(0) - FirstVersion + ClusterLevel.First);
    }
}
