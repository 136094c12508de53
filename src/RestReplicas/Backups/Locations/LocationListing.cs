using RestReplicas.Backups.Planning;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Backups.Locations;

/// <summary>Lists the files of a location. Files whose names this release does not know are left out.</summary>
internal static class LocationListing
{
    /// <summary>Lists everything. The log can have a hundred thousand files.</summary>
    public static async Task<Listing> ListAll(this IBackupStore store, string cluster, CancellationToken cancellation)
    {
        var listing = await store.ListBackupsAndRecords(cluster, cancellation);
        var folder = LogFile.FolderOf(cluster);
        return listing with { Logs = await store.ListLog(folder, folder, cancellation) };
    }

    /// <summary>Lists the backups first. Their records are written before them, so no new backup is seen without its record.</summary>
    public static async Task<Listing> ListBackupsAndRecords(this IBackupStore store, string cluster, CancellationToken cancellation)
    {
        var backups = await store.List(cluster, cancellation);
        var folder = CatalogRecord.FolderOf(cluster);
        var records = store.ListFolder(folder, folder, cancellation).Select(CatalogRecord.Parse).OfType<CatalogRecord>();
        return new(backups, await records.ToListAsync(cancellation), []);
    }

    /// <summary>Each revoked API key is an empty file in this folder, with the key's hash as its name. None is ever removed.</summary>
    public static string RevocationFolderOf(string cluster) => CatalogRecord.FolderOf(cluster) + "revoked-keys/";

    public static ValueTask<List<string>> ListRevocations(this IBackupStore store, string cluster, CancellationToken cancellation)
    {
        var folder = RevocationFolderOf(cluster);
        var names = store.ListFolder(folder, folder, cancellation).Select(name => name[folder.Length..]);
        return names.Where(RevocationList.IsHash).ToListAsync(cancellation);
    }

    /// <param name="after">The folder, for a complete list. With a later name, servers that do not sort their keys leave files out.</param>
    public static ValueTask<List<LogFile>> ListLog(this IBackupStore store, string folder, string after, CancellationToken cancellation) =>
        store.ListFolder(folder, after, cancellation).Select(LogFile.Parse).OfType<LogFile>().ToListAsync(cancellation);
}
