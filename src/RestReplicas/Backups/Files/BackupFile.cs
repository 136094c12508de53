using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Backups.Files;

/// <summary>Checks files that <c>GET /cluster/backup</c> has returned, for programs that store them.</summary>
public static class BackupFile
{
    /// <summary>Reads the whole file. Throws <see cref="InvalidDataException"/> if <c>recover --from</c> would refuse it.</summary>
    /// <returns>The position up to which the file contains the cluster's writes.</returns>
    public static string Check(string file, CancellationToken cancellation = default)
    {
        SqliteConnections.CheckLibrary();
        using var run = new CopyRun(cancellation);
        return SnapshotFile.Check(file, run: run).Applied.ToString();
    }
}
