using System.Runtime.CompilerServices;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// Stores backups in a directory. Does not create the directory: if its disk is not mounted, backups would fill another disk. A file gets
/// its final name only after it was synced and, if it is a backup, read back.
/// </summary>
internal sealed partial class DirectoryStore(string directory) : IBackupStore
{
    private const string Unfinished = ".part";

    /// <summary>How often a small file is tried. Another node may remove its folder while that is still empty.</summary>
    private const int MaxAttempts = 5;

    /// <summary>The time that .NET reports for a file that does not exist.</summary>
    private static readonly DateTime Missing = DateTime.FromFileTimeUtc(0);

    private readonly DirectoryTree _tree = new(directory);

    public Task<IReadOnlyList<StoredBackup>> List(string cluster, CancellationToken cancellation) => Run<IReadOnlyList<StoredBackup>>(
        () => [.. Names(cluster, "").Select(name => new StoredBackup(name, WrittenAt(name))).Where(backup => backup.Stored != Missing)],
        cancellation);

    public Task Add(BackupName name, string file, CancellationToken cancellation) =>
        Run(() => Copy(file, PathOf(name), cancellation), cancellation);

    public Task AddSmall(string name, byte[] content, CancellationToken cancellation) => Run(() => Write(name, content), cancellation);

    public async IAsyncEnumerable<string> ListFolder(string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var names = await Run(
            () => _tree.Files(folder, after).Where(name => !IsUnfinished(name)).Order(StringComparer.Ordinal).ToList(),
            cancellation);
        foreach (var name in names)
        {
            yield return name;
        }
    }

    public Task<Stream> Open(string name, CancellationToken cancellation) => Run<Stream>(() => OpenFile(name), cancellation);

    public Task Remove(string name, CancellationToken cancellation) => Run(() => Delete([name]), cancellation);

    public Task RemoveUnfinished(string cluster, DateTime before, CancellationToken cancellation) => Run(
        () =>
        {
            var backups = Names(cluster, Unfinished).Where(name => name.At < before).Select(name => name + Unfinished);
            var small = _tree.Files(LogFile.FolderOf(cluster), after: "").Concat(_tree.Files(CatalogRecord.FolderOf(cluster), after: ""));
            return Delete(backups.Concat(small.Where(name => UnfinishedSmall().IsMatch(name) && WrittenAt(name) < before)));
        },
        cancellation);

    public void Dispose()
    {
        // The store holds nothing open.
    }

    public string PathOf(string name) => _tree.PathOf(name);

    /// <summary>
    /// Runs the work on a thread of its own, because a network disk may never respond. A node that stops does not wait for the work.
    /// </summary>
    private static Task<T> Run<T>(Func<T> work, CancellationToken cancellation) =>
        LowPriorityThread.Run("backup", work).WaitAsync(cancellation);

    private static bool IsUnfinished(string name) => name.EndsWith(Unfinished, StringComparison.Ordinal);

    /// <summary>Matches the temporary names of <see cref="WriteOnce"/>. Other programs end names with <c>.part</c>, too.</summary>
    [GeneratedRegex(@"\.[0-9a-f]{32}\.part\z")]
    private static partial Regex UnfinishedSmall();

    private DateTime WrittenAt(string name) => DirectoryFailure.Explain(PathOf(name), "read", () => File.GetLastWriteTimeUtc(PathOf(name)));

    private IEnumerable<BackupName> Names(string cluster, string ending) => _tree.TopFiles()
        .Where(file => file.EndsWith(ending, StringComparison.Ordinal))
        .Select(file => BackupName.Parse(file[..^ending.Length]))
        .OfType<BackupName>()
        .Where(name => name.Cluster == cluster);

    private FileStream OpenFile(string name)
    {
        var path = PathOf(name);
        try
        {
            // A restore opens a backup that is not encrypted in its place, with SQLite.
            return DirectoryFailure.Explain(path, "read", () => SqliteFiles.Open(path, FileAccess.Read, bufferSize: 4096));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            _ = _tree.HasFolder(DirectoryTree.ParentOf(name)); // throws if more is wrong than a missing file
            throw new FileNotFoundException($"There is no file '{path}'.", path, e);
        }
    }

    private bool Delete(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            var folder = DirectoryTree.ParentOf(name);
            try
            {
                DirectoryFailure.Explain(PathOf(folder), "changed", () => DeleteFile(PathOf(name)));
            }
            catch (DirectoryNotFoundException)
            {
                _ = _tree.HasFolder(folder); // throws unless another node has removed the file with its folder
            }

            if (folder.Length > 0)
            {
                DeleteIfEmpty(new DirectoryInfo(PathOf(folder)));
            }
        }

        return true;
    }

    private static bool DeleteFile(string path)
    {
        File.Delete(path);
        return true;
    }

    private static void DeleteIfEmpty(DirectoryInfo folder)
    {
        try
        {
            if (folder.LinkTarget is null) // .NET deletes a link, whatever its folder contains
            {
                folder.Delete(recursive: false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The folder has other files, or is gone. An empty one that stays does no harm.
        }
    }

    private bool Write(string name, byte[] content)
    {
        var folder = DirectoryTree.ParentOf(name);
        for (var attempt = 1; ; attempt++)
        {
            _ = _tree.HasFolder(folder); // throws if the folder must not, or cannot, be created
            try
            {
                return DirectoryFailure.Explain(PathOf(folder), "written", () => WriteOnce(name, content));
            }
            catch (IOException e) when (e is not LocationFullException && attempt < MaxAttempts)
            {
                // A folder that vanishes causes a different error in each step.
            }
        }
    }

    private bool WriteOnce(string name, byte[] content)
    {
        var unfinished = $"{PathOf(name)}.{Guid.NewGuid():N}{Unfinished}"; // another node may write the same file
        Directory.CreateDirectory(PathOf(DirectoryTree.ParentOf(name)));
        using var file = DurableFile.Create(unfinished);
        file.Write(content);
        file.CompleteAs(PathOf(name));

        // Also syncs folders that existed: the node that created them may have ended before it synced them.
        for (var folder = DirectoryTree.ParentOf(name); folder.Length > 0; folder = DirectoryTree.ParentOf(folder))
        {
            FileCalls.SyncParentOf(PathOf(folder));
        }

        return true;
    }

    private bool Copy(string file, string finished, CancellationToken cancellation)
    {
        _tree.CheckDirectory();
        using var source = File.OpenRead(file);
        var free = DirectoryFailure.Explain(directory, "read", () => FreeSpace.BytesAt(directory));
        if (source.Length > free)
        {
            throw new LocationFullException(
                $"'{directory}' has no space: a backup takes {source.Length} bytes, and {free} are free. "
                + "Free some, or lower Backups:Keep and restart a node.");
        }

        return DirectoryFailure.Explain(directory, "written", () => Store(source, finished, cancellation));
    }

    private static bool Store(FileStream source, string finished, CancellationToken cancellation)
    {
        using var target = DurableFile.Create(finished + Unfinished);
        BackupEncryption.Copy(source, target, cancellation);
        target.SyncAndClose();
        using var run = new CopyRun(cancellation);
        if (SnapshotFile.Checksum(target.Name, run) != SnapshotFile.Checksum(source.Name, run))
        {
            throw new IOException($"'{target.Name}' differs from what was written.");
        }

        try
        {
            target.CompleteAs(finished);
            return true;
        }
        catch (DirectorySyncException e)
        {
            File.Delete(finished); // a listed backup counts as made
            throw new FileWriteException("The directory could not be synced.", e.HResult);
        }
    }
}
