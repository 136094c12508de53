using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Backups.Files;

/// <summary>Checks files that <c>GET /cluster/backup</c> has returned, for programs that store them.</summary>
public static class BackupFile
{
    /// <summary>Reads the whole file. Throws <see cref="InvalidDataException"/> if <c>recover --from</c> would refuse it.</summary>
    /// <param name="checksum">
    /// The checksum of the file that the node has checked (<see cref="BackupDigest"/>). Without it, all pages and rows are checked again.
    /// </param>
    /// <returns>The position up to which the file contains the cluster's writes.</returns>
    public static string Check(string file, string? checksum, CancellationToken cancellation = default)
    {
        SqliteConnections.CheckLibrary();
        using var run = new CopyRun(cancellation);
        var content = checksum is null ? SnapshotFile.Check(file, run: run) : SnapshotFile.CheckReceived(file, checksum, run);
        return content.Applied.ToString();
    }
}
