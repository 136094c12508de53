using System.Runtime.CompilerServices;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// The storage of scheduled backups, and of the log in folders beside them. A file is listed only once it is complete. Methods throw
/// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> with a sentence for the operator.
/// </summary>
internal interface IBackupStore : IDisposable
{
    /// <summary>Lists the cluster's backups, and no other files.</summary>
    Task<IReadOnlyList<StoredBackup>> List(string cluster, CancellationToken cancellation);

    /// <exception cref="LocationFullException">The storage has no space.</exception>
    Task Add(BackupName name, string file, CancellationToken cancellation);

    /// <summary>Stores a small file, whose name can begin with folders.</summary>
    /// <exception cref="LocationFullException">The storage has no space.</exception>
    Task AddSmall(string name, byte[] content, CancellationToken cancellation);

    /// <summary>Lists the files in a folder and its subfolders, in ordinal order, beginning after the given name.</summary>
    /// <param name="folder">The folder's name, with a trailing slash. The folder need not exist.</param>
    /// <param name="after">
    /// The folder's name for a complete list. After a later name, files may be missing: some S3 servers continue in an order of their own.
    /// </param>
    IAsyncEnumerable<string> ListFolder(string folder, string after, CancellationToken cancellation);

    /// <exception cref="FileNotFoundException">The storage works, and has no such file.</exception>
    /// <exception cref="UnauthorizedAccessException">A permission for this file is missing, or the file is archived.</exception>
    Task<Stream> Open(string name, CancellationToken cancellation);

    /// <summary>Removes a file, if it exists, and its folder, if that is then empty.</summary>
    Task Remove(string name, CancellationToken cancellation);

    /// <summary>
    /// Removes the cluster's unfinished backups, log files and records that were begun before the given time. They were left by nodes that
    /// ended while writing them.
    /// </summary>
    Task RemoveUnfinished(string cluster, DateTime before, CancellationToken cancellation);
}

internal static class BackupStores
{
    /// <param name="location">A directory or an <c>s3://</c> URL, as in <see cref="BackupOptions.To"/>.</param>
    /// <exception cref="StartupException">A setting is missing, or the file of a secret cannot be used.</exception>
    public static IBackupStore Open(string location, BackupOptions options) =>
        location.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal) ? OpenS3(location, options) : new DirectoryStore(location);

    /// <summary>A separate method, so that the libraries for S3 are loaded only if they are used.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static S3Store OpenS3(string location, BackupOptions options) => new(location, options);
}
