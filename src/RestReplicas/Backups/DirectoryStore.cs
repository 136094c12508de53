using System.Runtime.CompilerServices;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Backups;

/// <summary>
/// Stores backups in a directory. Does not create the directory: if its disk is not mounted, backups would fill another disk. A file gets its final
/// name only after it was synced and, if it is a backup, read back.
/// </summary>
internal sealed class DirectoryStore(string directory) : IBackupStore
{
    private const string Unfinished = ".part";

    public Task<IReadOnlyList<StoredBackup>> List(string cluster, CancellationToken cancellation) =>
        Run<IReadOnlyList<StoredBackup>>(() => [.. Names(cluster, "").Select(name => new StoredBackup(name, File.GetLastWriteTimeUtc(PathOf(name))))], cancellation);

    public Task Add(BackupName name, string file, CancellationToken cancellation) => Run(() => Copy(file, PathOf(name), cancellation), cancellation);

    public Task AddSmall(string name, byte[] content, CancellationToken cancellation) => Run(
        () =>
        {
            CheckDirectory();
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
            return Store($"{PathOf(name)}.{Guid.NewGuid():N}{Unfinished}", PathOf(name), target => target.Write(content), () => { }); // another node may write the same file
        },
        cancellation);

    public async IAsyncEnumerable<string> ListFolder(string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var names = await Run(
            () => Files(folder, "*").Select(file => Path.GetRelativePath(directory, file).Replace('\\', '/'))
                .Where(name => string.CompareOrdinal(name, after) > 0 && !name.EndsWith(Unfinished, StringComparison.Ordinal)).Order(StringComparer.Ordinal).ToList(),
            cancellation);
        foreach (var name in names)
        {
            yield return name;
        }
    }

    public Task<Stream> Open(string name, CancellationToken cancellation) => Run<Stream>(() => File.OpenRead(PathOf(name)), cancellation);

    public Task Remove(string name, CancellationToken cancellation) => Run(() => Delete([PathOf(name)]), cancellation);

    public Task RemoveUnfinished(string cluster, DateTime before, CancellationToken cancellation) => Run(
        () => Delete(Names(cluster, Unfinished).Where(name => name.At < before).Select(name => PathOf(name) + Unfinished)
            .Concat(Files(LogFile.FolderOf(cluster), $"*{Unfinished}").Where(file => File.GetLastWriteTimeUtc(file) < before))),
        cancellation);

    public void Dispose()
    {
        // It holds nothing open.
    }

    public string PathOf(string name) => Path.Combine(directory, name);

    /// <summary>
    /// Runs the work on a thread of its own, because a network disk may never respond. A node that stops does not wait for the work.
    /// </summary>
    private static Task<T> Run<T>(Func<T> work, CancellationToken cancellation) => LowPriorityThread.Run("backup", work).WaitAsync(cancellation);

    private static bool Delete(IEnumerable<string> files)
    {
        foreach (var file in files)
        {
            File.Delete(file);
        }

        return true;
    }

    private bool Copy(string file, string finished, CancellationToken cancellation)
    {
        var (unfinished, bytes, free) = (finished + Unfinished, new FileInfo(file).Length, new DriveInfo(Path.GetFullPath(directory)).AvailableFreeSpace);
        if (bytes > free)
        {
            throw new IOException($"'{directory}' has no room: a backup takes {bytes} bytes, and {free} are free. Free some, or lower Backups:Keep.");
        }

        using var source = File.OpenRead(file);
        return Store(unfinished, finished, target => BackupEncryption.Copy(source, target, cancellation), () =>
        {
            if (SnapshotFile.Checksum(unfinished, cancellation) != SnapshotFile.Checksum(file, cancellation))
            {
                throw new IOException($"'{unfinished}' differs from what was written. Check that disk.");
            }
        });
    }

    private static bool Store(string unfinished, string finished, Action<Stream> write, Action check)
    {
        try
        {
            using (var target = PrivateFile.Create(unfinished, FileShare.None))
            {
                write(target);
                target.Flush(flushToDisk: true);
            }

            check();
            DurableFiles.Commit(unfinished, finished);
            return true;
        }
        catch
        {
            File.Delete(unfinished);
            throw;
        }
    }

    private IEnumerable<BackupName> Names(string cluster, string ending)
    {
        CheckDirectory();
        return Directory.EnumerateFiles(directory, $"{cluster}-*{ending}")
            .Select(path => BackupName.Parse(Path.GetFileName(path)[..^ending.Length]))
            .OfType<BackupName>()
            .Where(name => name.Cluster == cluster);
    }

    private IEnumerable<string> Files(string folder, string pattern)
    {
        CheckDirectory();
        return Directory.Exists(PathOf(folder)) ? Directory.EnumerateFiles(PathOf(folder), pattern, SearchOption.AllDirectories) : [];
    }

    private void CheckDirectory()
    {
        if (!Directory.Exists(directory))
        {
            throw new DirectoryNotFoundException($"There is no directory '{directory}'. Create it for this node's user, or mount its disk.");
        }
    }
}
