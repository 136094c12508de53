using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage;

/// <summary>Creates the tables of a node's database, and refuses files of another program, version or cluster.</summary>
internal static class DatabaseFormat
{
    /// <summary>"RRep" in the file header (PRAGMA application_id) marks a database of RestReplicas.</summary>
    private const int ApplicationId = 0x52526570;

    // "node" holds the disk id, term and vote of this disk, and is never copied to a backup or snapshot. The other tables
    // can be copied to any node: the log after its base, and the state. Each row of the replicated state has a hash, and
    // "applied" has their sum. Outcomes are not in "log", so that applying an entry does not write its payload again.
    // "index_contents" and "index_entries" are not replicated: each node builds its own.
    private const string Tables = """
        CREATE TABLE node (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            cluster_name TEXT NOT NULL,
            disk BLOB NOT NULL,
            cluster BLOB,
            term INTEGER NOT NULL,
            voted_for BLOB,
            starts INTEGER NOT NULL,
            replacement INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE base (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            idx INTEGER NOT NULL,
            term INTEGER NOT NULL,
            timestamp INTEGER NOT NULL,
            configuration_idx INTEGER,
            configuration BLOB
        ) STRICT;
        CREATE TABLE log (
            idx INTEGER PRIMARY KEY,
            term INTEGER NOT NULL,
            kind INTEGER NOT NULL,
            timestamp INTEGER NOT NULL,
            checksum INTEGER NOT NULL,
            payload BLOB NOT NULL
        ) STRICT;
        CREATE INDEX configurations ON log (idx) WHERE kind = 2;
        CREATE TABLE terms (first INTEGER PRIMARY KEY, term INTEGER NOT NULL) STRICT;
        CREATE TABLE outcomes (last INTEGER PRIMARY KEY, first INTEGER NOT NULL, outcomes BLOB NOT NULL) STRICT;
        CREATE TABLE applied (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            idx INTEGER NOT NULL,
            term INTEGER NOT NULL,
            digest BLOB NOT NULL
        ) STRICT;
        CREATE TABLE documents (
            number INTEGER PRIMARY KEY,
            collection TEXT NOT NULL,
            id TEXT NOT NULL,
            term INTEGER NOT NULL,
            idx INTEGER NOT NULL,
            updated_at INTEGER NOT NULL,
            hash BLOB NOT NULL,
            body BLOB NOT NULL,
            UNIQUE (collection, id)
        ) STRICT;
        CREATE TABLE collections (name TEXT PRIMARY KEY, documents INTEGER NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE idempotency (
            idx INTEGER PRIMARY KEY,
            term INTEGER NOT NULL,
            timestamp INTEGER NOT NULL,
            hash BLOB NOT NULL,
            owner TEXT NOT NULL,
            key TEXT NOT NULL,
            fingerprint BLOB NOT NULL,
            outcome BLOB NOT NULL,
            UNIQUE (owner, key)
        ) STRICT;
        CREATE TABLE indexes (
            number INTEGER PRIMARY KEY,
            collection TEXT NOT NULL,
            name TEXT NOT NULL,
            path TEXT NOT NULL,
            term INTEGER NOT NULL,
            updated_at INTEGER NOT NULL,
            hash BLOB NOT NULL,
            UNIQUE (collection, name)
        ) STRICT;
        CREATE TABLE index_contents (
            number INTEGER PRIMARY KEY,
            state INTEGER NOT NULL,
            filled TEXT NOT NULL,
            documents INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE index_entries (
            number INTEGER NOT NULL,
            key BLOB NOT NULL,
            id TEXT NOT NULL,
            document INTEGER NOT NULL,
            PRIMARY KEY (number, key, id)
        ) STRICT, WITHOUT ROWID;
        INSERT INTO base VALUES (1, 0, 0, 0, NULL, NULL);
        INSERT INTO applied VALUES (1, 0, 0, zeroblob(16));
        """;

    /// <summary>The tables with former versions of documents. They are empty in backups.</summary>
    public static readonly IReadOnlyList<string> History = ["versions", "histories", "forgotten", "brief_moments", "peak_sizes"];

    /// <summary>
    /// Begins all histories at the applied position, in empty tables. The table "moments" stays, because it is the same on all nodes.
    /// </summary>
    public const string BeginHistory = "INSERT INTO histories SELECT '', 0, idx + 1 FROM applied;";

    // Column lists for the steps below. SQLite stores the text of a CREATE statement in the file, so even its white space must not change.
    private const string KeyColumns =
        "last INTEGER PRIMARY KEY, after INTEGER NOT NULL, forgotten INTEGER NOT NULL, hash BLOB NOT NULL, keys BLOB NOT NULL";

    private const string RemovalColumns =
        "at INTEGER NOT NULL, collection TEXT NOT NULL, id TEXT NOT NULL, idx INTEGER NOT NULL, PRIMARY KEY (at, collection, id)";

    private const string EmptiedColumns =
        "collection TEXT NOT NULL, idx INTEGER NOT NULL, timestamp INTEGER NOT NULL, PRIMARY KEY (collection, idx)";

    /// <summary>
    /// The SQL that changes the format from each level to the next. The table "release" names the release that made the last change, which
    /// can therefore read the file.
    /// </summary>
    private static readonly string[] Steps =
    [
        // To ClusterLevel.HashedVotes.
        """
        ALTER TABLE node ADD COLUMN hash BLOB;
        CREATE TABLE release (version TEXT NOT NULL) STRICT;
        INSERT INTO release VALUES ('');
        """,

        // To ClusterLevel.KeysInMemory and Expiry. The rows of "idempotency" stay until their keys expire.
        $"""
        CREATE TABLE client_keys ({KeyColumns}) STRICT;
        CREATE TABLE relay_keys ({KeyColumns}) STRICT;
        CREATE TABLE removals ({RemovalColumns}) STRICT, WITHOUT ROWID;
        """,

        // To the fourth level: what ClusterLevel.History needs, then what ClusterLevel.Instants needs.
        $"""
        CREATE TABLE moments (idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, timestamp INTEGER NOT NULL) STRICT;
        CREATE INDEX moments_by_time ON moments (timestamp);
        CREATE TABLE versions (
            number INTEGER PRIMARY KEY,
            collection TEXT NOT NULL,
            id TEXT NOT NULL,
            term INTEGER NOT NULL,
            idx INTEGER NOT NULL,
            updated_at INTEGER NOT NULL,
            until INTEGER NOT NULL,
            ended_at INTEGER NOT NULL,
            deleted_at INTEGER,
            hash BLOB NOT NULL,
            body BLOB NOT NULL
        ) STRICT;
        CREATE INDEX deleted ON versions (collection, id) WHERE deleted_at IS NOT NULL;
        CREATE TABLE histories (collection TEXT PRIMARY KEY, bytes INTEGER NOT NULL, first INTEGER NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE forgotten (number INTEGER PRIMARY KEY) STRICT;
        CREATE TABLE emptied ({EmptiedColumns}) STRICT, WITHOUT ROWID;
        INSERT INTO emptied SELECT collection, idx, 0 FROM removals WHERE at = 0;
        UPDATE index_contents SET state = iif(state = 2, 3, 0);
        """,

        // To the fifth level: for ClusterLevel.ExactUndo, Authors, Erasure, ShortOffsets and Constraints.
        """
        CREATE TABLE brief_moments (
            idx INTEGER PRIMARY KEY,
            term INTEGER NOT NULL,
            timestamp INTEGER NOT NULL,
            ordinal INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX brief_moments_by_time ON brief_moments (timestamp);
        CREATE TABLE activity (previous INTEGER NOT NULL, current INTEGER NOT NULL) STRICT;
        INSERT INTO activity VALUES (0, 0);
        CREATE TABLE emptiers (idx INTEGER PRIMARY KEY, author TEXT NOT NULL) STRICT;
        CREATE TABLE erased (
            collection TEXT NOT NULL,
            id TEXT NOT NULL,
            written_before INTEGER NOT NULL,
            idx INTEGER NOT NULL,
            PRIMARY KEY (collection, id)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX erased_by_entry ON erased (idx);
        UPDATE index_contents SET state = iif(state IN (2, 3), 3, 0);
        CREATE TABLE rules (
            number INTEGER PRIMARY KEY,
            collection TEXT NOT NULL,
            name TEXT NOT NULL,
            term INTEGER NOT NULL,
            updated_at INTEGER NOT NULL,
            definition BLOB NOT NULL,
            state INTEGER NOT NULL,
            reached TEXT NOT NULL,
            holder TEXT NOT NULL,
            documents INTEGER NOT NULL,
            hash BLOB NOT NULL,
            UNIQUE (collection, name)
        ) STRICT;
        CREATE TABLE claims (
            number INTEGER PRIMARY KEY,
            rule INTEGER NOT NULL,
            key BLOB NOT NULL,
            id TEXT NOT NULL,
            hash BLOB NOT NULL,
            UNIQUE (rule, key)
        ) STRICT;
        """,

        // To the sixth level: for ClusterLevel.FlatIndexes and Lives. Like the contents of indexes, their shapes are not replicated.
        """
        CREATE TABLE index_shapes (number INTEGER PRIMARY KEY, shape INTEGER NOT NULL) STRICT;
        ALTER TABLE forgotten ADD COLUMN kept INTEGER NOT NULL DEFAULT 0;
        """,

        // To the seventh level: for ClusterLevel.Revocations.
        "CREATE TABLE revocations (number INTEGER PRIMARY KEY, key TEXT NOT NULL, hash BLOB NOT NULL) STRICT;",

        // To the eighth level: for ClusterLevel.RequestNames.
        """
        CREATE TABLE steps (
            first INTEGER NOT NULL,
            first_term INTEGER NOT NULL,
            idx INTEGER NOT NULL,
            PRIMARY KEY (first, first_term, idx)
        ) STRICT, WITHOUT ROWID;
        """,

        // To the ninth level: for ClusterLevel.BulkRecords, AllVersions and UnicodeCollation.
        """
        CREATE TABLE bulk_changes (
            number INTEGER PRIMARY KEY,
            idx INTEGER NOT NULL UNIQUE,
            key BLOB UNIQUE,
            hash BLOB NOT NULL,
            record BLOB NOT NULL
        ) STRICT;
        CREATE TABLE all_versions (only INTEGER PRIMARY KEY CHECK (only = 1), idx INTEGER NOT NULL) STRICT;
        CREATE TABLE peak_sizes (day INTEGER PRIMARY KEY, bytes INTEGER NOT NULL) STRICT;
        UPDATE index_contents SET state = iif(state IN (2, 3), 3, 0);
        """,
    ];

    /// <summary>Creates a database with a new disk id. It is synced when this returns.</summary>
    public static void Create(string file, string clusterName, bool replacement)
    {
        using var connection = SqliteConnections.OpenWriter(file, create: true);
        using var transaction = connection.BeginTransaction();
        connection.Run(Tables);
        connection.Execute(
            "INSERT INTO node VALUES (1, @clusterName, @disk, NULL, 0, NULL, 0, @replacement)",
            new { clusterName, disk = Guid.NewGuid().ToByteArray(), replacement });
        connection.Run($"PRAGMA application_id = {ApplicationId}; PRAGMA user_version = {FileFormat.First.Version}");
        transaction.Commit();
    }

    /// <summary>
    /// Upgrades the file to the format of a level. This is part of the transaction that applies the level, so after a crash the file has
    /// either the old or the new format. To keep the transaction short, no step may change tables that grow with the data. Returns false if
    /// the file already has that format.
    /// </summary>
    public static bool Raise(SqliteConnection connection, int level)
    {
        var from = FileFormat.Of(connection).Level;
        if (from >= level)
        {
            return false;
        }

        var steps = Steps[(from - ClusterLevel.First)..(level - ClusterLevel.First)];
        connection.Run(string.Concat(steps));
        connection.Execute("UPDATE release SET version = @Version", new { ProductVersion.Version });
        connection.Run($"PRAGMA user_version = {new FileFormat(level).Version}");
        NodeRow.Change(connection, node => node); // writes the row's hash, which the first level does not have
        return true;
    }

    /// <summary>Throws <see cref="StartupException"/> if this node cannot use the file.</summary>
    public static void Check(string file, string clusterName)
    {
        SqliteConnection? connection = null;
        try
        {
            // Opened only for reading, so that a refused file is not changed.
            connection = SqliteConnections.OpenReader(file);
            if (new FileInfo(file).Length == 0)
            {
                throw new DamagedDiskException($"'{file}' is empty.");
            }

            CheckFormat(connection, file);
            var name = connection.QuerySingleOrDefault<string>("SELECT cluster_name FROM node")
                ?? throw new StartupException($"'{file}' is a backup, not a node's database. Create one from it with 'recover --from'.");
            if (name != clusterName)
            {
                throw new StartupException($"'{file}' belongs to the cluster '{name}', but Cluster:Name is '{clusterName}'.");
            }
        }
        catch (SqliteException e)
        {
            throw DamageEvidence.Refusal(file, e, connection?.Handle);
        }
        finally
        {
            connection?.Dispose();
        }
    }

    /// <summary>
    /// Throws <see cref="StartupException"/> if the file is not a database of RestReplicas, or has another format version.
    /// </summary>
    public static void CheckFormat(SqliteConnection connection, string file)
    {
        if (connection.QuerySingle<int>("PRAGMA application_id") != ApplicationId)
        {
            throw new StartupException($"'{file}' is not a database of RestReplicas.");
        }

        var version = FileFormat.Of(connection).Version;
        var newest = FileFormat.Newest.Version;
        if (version > newest)
        {
            var release = connection.QuerySingle<string>("SELECT version FROM release");
            throw new StartupException(
                $"'{file}' has format {version}, and this release, {ProductVersion.Version}, reads formats up to {newest}. "
                + $"Nothing was changed. Install RestReplicas {release} or newer.");
        }

        if (version < FileFormat.First.Version)
        {
            throw new StartupException(
                $"'{file}' was written before the first release of RestReplicas "
                + $"(format {version}; this one reads {FileFormat.First.Version} to {newest}).");
        }
    }
}
