using Dapper;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Backups.Files;

/// <summary>
/// Reads backups and the databases of nodes. Its methods throw <see cref="InvalidDataException"/> if the file is neither, or cannot be
/// read, and <see cref="StartupException"/> if it has a format that this release does not read.
/// </summary>
internal static class BackupContents
{
    /// <summary>Reads what a backup says about itself, without checking its documents.</summary>
    public static BackupContent Read(string file) => TryRead(file) ?? throw new InvalidDataException("It belongs to no cluster.");

    /// <summary>Describes the database of a backup or a disk. Returns null if the database belongs to no cluster.</summary>
    public static BackupContent? TryRead(string file)
    {
        try
        {
            using var connection = SqliteConnections.OpenReader(file);
            if (connection.QuerySingle<int>("PRAGMA user_version") == 0)
            {
                throw new InvalidDataException("It is not a database of RestReplicas.");
            }

            DatabaseFormat.CheckFormat(connection, file);
            var stored = StoreLoader.ReadLog(connection);
            if (stored.Configuration is not { } configuration)
            {
                return null;
            }

            var hasDocuments = connection.QuerySingle<bool>("SELECT EXISTS (SELECT 1 FROM collections WHERE documents > 0)");
            return new(configuration.Cluster, stored.Log, Times.Of(stored.LastTimestamp), hasDocuments)
            {
                HasConstraints = FileFormat.Of(connection).HasConstraints
                    && connection.QuerySingle<bool>("SELECT EXISTS (SELECT 1 FROM rules)"),
                Voters = configuration.Voters,
                ClusterName = connection.QuerySingleOrDefault<string>("SELECT cluster_name FROM node"),
            };
        }
        catch (Exception e) when (e is SqliteException or DamagedEntryException or DamagedStateException)
        {
            throw new InvalidDataException($"It is damaged: {e.Message}", e);
        }
    }

    /// <summary>Checks all rows against their hashes. Returns the first damage as a sentence; null if there is none.</summary>
    /// <param name="checksPages">Whether the file's structure is checked too. Copying a disk repairs its unused pages.</param>
    public static string? FindDamage(string file, bool checksPages)
    {
        try
        {
            using var connection = SqliteConnections.OpenReader(file);
            if (checksPages)
            {
                SnapshotFile.CheckPages(connection);
            }

            SnapshotFile.CheckRows(connection);
            IdempotencyKeys.CheckReadable(connection);
            return null;
        }
        catch (Exception e) when (e is InvalidDataException || DamageEvidence.Evidence(e) is not null)
        {
            return DamageEvidence.Evidence(e)?.Why ?? e.Message;
        }
    }
}
