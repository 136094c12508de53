using Dapper;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Restore;

/// <summary>Describes the recovered data, so that the operator can see what may be missing.</summary>
/// <param name="Term">The first term of the new cluster.</param>
/// <param name="Last">The last position of the recovered log.</param>
/// <param name="Expected">The other nodes, which get their votes when they have caught up.</param>
/// <param name="From">The original cluster; null if the data has no configuration.</param>
/// <param name="Expired">The number of documents that have expired since the last entry.</param>
internal sealed record RecoveryResult(
    ClusterId Cluster,
    Term Term,
    Position Last,
    Position Applied,
    long LastTimestamp,
    IReadOnlyList<NodeName> Expected,
    ClusterId? From,
    long Expired)
{
    /// <summary>The number of revoked API keys that the recovered data did not have.</summary>
    public int LaterRevocations { get; init; }
}

/// <param name="ClusterName">Used if the source is a backup, which has no cluster name.</param>
/// <param name="Node">The node that becomes the only voter.</param>
internal sealed record RecoveryOptions(string ClusterName, NodeName Node)
{
    /// <summary>Called with the voters in force. It can throw to cancel the recovery.</summary>
    public Action<IReadOnlyList<Voter>> Approve { get; init; } = _ => { };

    /// <summary>Whether the other voters are listed as being replaced, so that they vote again with their new disks.</summary>
    public bool ExpectsOtherVoters { get; init; }

    /// <summary>Whether documents that do not match their hashes are taken as they are.</summary>
    public bool AcceptsDamage { get; init; }

    /// <summary>The hashes of API keys that stay revoked, even if the data is older than their revocation.</summary>
    public IReadOnlyCollection<string> RevokedKeys { get; init; } = [];
}

/// <summary>Creates a database for a new cluster from the data of another one (PROTOCOL.md, Restored clusters).</summary>
internal static class ClusterRecovery
{
    /// <summary>
    /// Number of terms skipped, so large that the old cluster never reaches the terms of the new one. It is random, so that
    /// two recoveries of one backup do not give the same version to different documents.
    /// </summary>
    private static long TermGap => LogTable.RestoreTermGap + RandomNumberGenerator.GetInt32(int.MaxValue);

    /// <param name="source">A backup, or the database of a stopped node.</param>
    /// <param name="database">The file to create. It is synced when this returns.</param>
    /// <param name="log">The archived log after the backup.</param>
    public static RecoveryResult Recover(string source, string database, RecoveryOptions options, IEnumerable<Entry> log)
    {
        using (var connection = SqliteConnections.OpenReader(source))
        {
            DatabaseFormat.CheckFormat(connection, source);
            new DatabaseCopy(connection, database).WriteAll();
        }

        RecoveryResult recovered = null!;
        SnapshotInstaller.Finish(database, connection =>
        {
            SnapshotFile.CheckPages(connection);
            CheckState(connection, options.AcceptsDamage);
            IdempotencyKeys.SaveReadable(connection);
            connection.Execute(
                """
                INSERT INTO node (only, cluster_name, disk, term, starts, replacement) VALUES (1, @clusterName, zeroblob(0), 0, 0, 0)
                ON CONFLICT DO NOTHING
                """,
                new { clusterName = options.ClusterName });
            LogReplay.Run(connection, log);
            var stored = StoreLoader.ReadLog(connection);
            options.Approve(stored.Configuration?.Voters ?? []);
            var expected = options.ExpectsOtherVoters ? OtherVoters(stored.Configuration, options.Node) : [];
            using var transaction = connection.BeginTransaction();
            int[] levels = [FileFormat.Of(connection).Level, stored.Configuration?.Level ?? ClusterLevel.First, ClusterLevel.OldestServed];
            var (cluster, term) = CreateCluster(connection, options.Node, expected, stored, levels.Max());
            var revoked = options.RevokedKeys.Except(new RevocationTable(connection, new RunningDigest()).Keys).ToList();
            AppendRevocations(connection, revoked, term, stored);
            var from = stored.Configuration?.Cluster;
            var expired = CountExpired(connection, stored.LastTimestamp);
            recovered = new RecoveryResult(cluster, term, stored.Log.Last, stored.Applied, stored.LastTimestamp, expected, from, expired)
            {
                LaterRevocations = revoked.Count,
            };
            transaction.Commit();
        });
        Compact(database);
        return recovered;
    }

    /// <summary>Replaces the file with a copy if most of it is unused, as after the log has deleted most documents.</summary>
    private static void Compact(string database)
    {
        var copy = database + ".compact";
        try
        {
            using var connection = SqliteConnections.OpenWriter(database, create: false);
            var size = DatabaseSize.Of(connection);
            if (size.Unused <= size.Used)
            {
                return;
            }

            new DatabaseCopy(connection, copy).WriteAll();
        }
        catch (Exception e) when (StorageErrors.IsRefusedCopy(e))
        {
            return; // the larger file works as well
        }

        DurableFile.Rename(copy, database);
        SnapshotInstaller.Finish(database, _ => { });
    }

    private static long CountExpired(SqliteConnection connection, long since)
    {
        if (!FileFormat.Of(connection).HasExpiry)
        {
            return 0;
        }

        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return connection.QuerySingle<long>("SELECT count(*) FROM removals WHERE at > @since AND at <= @now", new { since, now });
    }

    private static List<NodeName> OtherVoters(ClusterConfiguration? configuration, NodeName self)
    {
        var names = configuration?.Voters.Select(voter => voter.Name).Union(configuration.Replacing) ?? [];
        return [.. names.Where(name => name != self).OrderBy(name => name.Value, StringComparer.Ordinal)];
    }

    private static void CheckState(SqliteConnection connection, bool acceptsDamage)
    {
        if (acceptsDamage)
        {
            SavedKeys.AcceptLosses(connection);
        }

        try
        {
            SnapshotFile.CheckRows(connection);
        }
        catch (DamagedStateException) when (acceptsDamage)
        {
            HashRebuilder.Rebuild(connection);
        }
    }

    /// <summary>
    /// Gives the log to a new cluster. All configurations get the new cluster id, because a disk accepts only the log of one cluster. Then
    /// a configuration is appended, in a new term, with this disk as the only voter, so it is committed as soon as it is saved.
    /// </summary>
    private static (ClusterId Cluster, Term Term) CreateCluster(
        SqliteConnection connection, NodeName name, IReadOnlyList<NodeName> expected, StoredLog stored, int level)
    {
        var cluster = new ClusterId(Guid.NewGuid());
        var disk = new DiskId(Guid.NewGuid());
        var savedTerm = connection.QuerySingleOrDefault<long>("SELECT term FROM node");
        var term = new Term(Math.Max(savedTerm, stored.Log.Last.Term.Value) + TermGap);
        NodeRow.Change(connection, node => node with
        {
            Disk = disk.Value.ToByteArray(),
            Cluster = cluster.Value.ToByteArray(),
            Term = term.Value,
            VotedFor = null,
            Replacement = 0,
        });
        ReplaceClusterId(connection, cluster);
        var configuration = new ClusterConfiguration(cluster, [new Voter(name, disk)], expected) { Level = level };
        var position = new Position(term, stored.Log.LastIndex + 1);
        var entry = Entry.Create(position, EntryKind.Configuration, stored.LastTimestamp, configuration.Encode());
        new LogTable(connection).Append(entry);
        return (cluster, term);
    }

    /// <summary>
    /// Appends the revocations after the new configuration, so that no node catches up with the new cluster without them.
    /// </summary>
    private static void AppendRevocations(SqliteConnection connection, List<string> hashes, Term term, StoredLog stored)
    {
        var index = stored.Log.LastIndex + 1;
        foreach (var command in Command.Revoking(hashes))
        {
            var position = new Position(term, ++index);
            new LogTable(connection).Append(Entry.Create(position, EntryKind.Command, stored.LastTimestamp, CommandCodec.Encode(command)));
        }
    }

    private static void ReplaceClusterId(SqliteConnection connection, ClusterId cluster)
    {
        var rows = connection.Query<(long, long, long, byte[])>("SELECT idx, term, timestamp, payload FROM log WHERE kind = 2").AsList();
        foreach (var (index, term, timestamp, payload) in rows)
        {
            var position = new Position(new Term(term), index);
            var replaced = Entry.Create(position, EntryKind.Configuration, timestamp, WithClusterId(payload));
            connection.Execute(
                "UPDATE log SET payload = @payload, checksum = @checksum WHERE idx = @index",
                new { payload = replaced.Payload.ToArray(), checksum = (long)replaced.Checksum, index });
        }

        if (connection.QuerySingle<byte[]?>("SELECT configuration FROM base") is { } atBase)
        {
            connection.Execute("UPDATE base SET configuration = @payload", new { payload = WithClusterId(atBase) });
        }

        byte[] WithClusterId(byte[] payload) => (ClusterConfiguration.Decode(payload) with { Cluster = cluster }).Encode().ToArray();
    }
}
