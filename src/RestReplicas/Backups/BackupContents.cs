using Dapper;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Backups;

internal static class BackupContents
{
    /// <summary>Reads what a backup file says about itself, without checking its documents.</summary>
    /// <exception cref="InvalidDataException">The file is no backup, or is damaged.</exception>
    /// <exception cref="StartupException">The file has a format that this release does not read.</exception>
    public static BackupContent Read(string file)
    {
        try
        {
            using var connection = SqliteConnections.OpenReader(file);
            if (connection.QuerySingle<int>("PRAGMA user_version") == 0)
            {
                throw new InvalidDataException("It is not a database of RestReplicas.");
            }

            Schema.CheckFormat(connection, file);
            var stored = StoreLoader.ReadLog(connection);
            var configuration = stored.Configuration ?? throw new InvalidDataException("It belongs to no cluster.");
            var hasDocuments = connection.QuerySingle<bool>("SELECT EXISTS (SELECT 1 FROM collections WHERE documents > 0)");
            return new(configuration.Cluster, stored.Log, Times.Of(stored.LastTimestamp), hasDocuments);
        }
        catch (Exception e) when (e is SqliteException or DamagedEntryException or DamagedStateException)
        {
            throw new InvalidDataException($"It is damaged: {e.Message}", e);
        }
    }
}
