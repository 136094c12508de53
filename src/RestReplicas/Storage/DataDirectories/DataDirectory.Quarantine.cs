using RestReplicas.Storage.Files;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.DataDirectories;

// Quarantines data that a node cannot start from, and creates a new disk, which is marked as a replacement (PROTOCOL.md,
// Damage).
public sealed partial class DataDirectory
{
    private const string QuarantinePrefix = "damaged-";

    /// <summary>Number of quarantined disks to keep: two can be compared, and more would waste space.</summary>
    private const int MaxQuarantined = 2;

    /// <summary>Names the cluster of this data, even if the database is unreadable. It is quarantined with the data.</summary>
    private const string OwnerFile = "cluster";

    /// <summary>The reason and the place of the last quarantine in this process; null if there was none.</summary>
    public string? QuarantineNote { get; private set; }

    /// <summary>
    /// Quarantines the current database, which must be closed, and creates a new disk that is marked as a replacement.
    /// Throws <see cref="StartupException"/> if that fails.
    /// </summary>
    public void Quarantine(string reason)
    {
        try
        {
            lock (_switching)
            {
                var (generation, note) = Quarantine(Root, _clusterName, reason);
                QuarantineNote = note;
                States.Clear();
                _database = Path.Combine(Root, generation, DatabaseName);
            }

            Switched?.Invoke();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"{reason} It cannot be quarantined: {e.Message}", e);
        }
    }

    /// <summary>
    /// Records the cluster of this disk. On a voter, it also deletes all but the newest quarantined disks of that cluster, because a voter
    /// has all acknowledged data. Quarantined disks of other clusters may be the only copy of their data, and stay.
    /// </summary>
    public void BelongsTo(ClusterId cluster, bool votes)
    {
        try
        {
            var owner = Path.Combine(Root, OwnerFile);
            if (!IsOf(cluster, Root))
            {
                DurableFile.Replace(owner, Encoding.UTF8.GetBytes($"{cluster}"));
            }

            // Oldest first, because the names contain the time.
            var quarantined = OwnNames.QuarantinesIn(Root).Order(StringComparer.Ordinal);
            foreach (var old in quarantined.Where(old => votes && IsOf(cluster, old)).SkipLast(MaxQuarantined))
            {
                // Delete the file with the cluster's name last, so that the next start can continue after a crash.
                foreach (var generation in Directory.GetDirectories(old))
                {
                    Directory.Delete(generation, recursive: true);
                }

                Directory.Delete(old, recursive: true);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // For example a full disk. The next start tries again.
        }
    }

    private static bool IsOf(ClusterId cluster, string directory)
    {
        var owner = Path.Combine(directory, OwnerFile);
        return File.Exists(owner) && File.ReadAllText(owner) == $"{cluster}";
    }

    private static DataDirectory OpenOrReplace(string path, string clusterName, FileStream lockFile, long cacheBytes)
    {
        try
        {
            var generation = ReadCurrentOrThrow(path) ?? CreateNew(path, clusterName);
            var directory = new DataDirectory(path, clusterName, lockFile, generation, cacheBytes);
            DatabaseFormat.Check(directory.Database, clusterName);
            return directory;
        }
        catch (DamagedDiskException e)
        {
            var (generation, note) = Quarantine(path, clusterName, e.Message);
            return new(path, clusterName, lockFile, generation, cacheBytes) { QuarantineNote = note };
        }
    }

    /// <summary>
    /// Quarantines the data and creates a replacement. If this is interrupted, the next start finds a damaged directory and
    /// continues here. It never finds an empty one, which would count as a disk that has never voted.
    /// </summary>
    private static (string Generation, string Note) Quarantine(string path, string clusterName, string reason)
    {
        var time = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss.fff'Z'", CultureInfo.InvariantCulture);
        var quarantine = Path.Combine(path, QuarantinePrefix + time);
        DataFolders.Create(quarantine);
        DurableFile.Replace(Path.Combine(quarantine, "why"), Encoding.UTF8.GetBytes(reason + "\n"));
        var pointer = Path.Combine(path, Current);
        if (File.Exists(pointer))
        {
            DurableFile.Replace(Path.Combine(quarantine, Current), File.ReadAllBytes(pointer));
        }

        DurableFile.Replace(pointer, Encoding.UTF8.GetBytes(QuarantinePrefix + "\n"));
        foreach (var generation in OwnNames.GenerationsIn(path))
        {
            Renames.MoveDirectory(generation, Path.Combine(quarantine, Path.GetFileName(generation)));
        }

        if (File.Exists(Path.Combine(path, OwnerFile)))
        {
            Renames.MoveFile(Path.Combine(path, OwnerFile), Path.Combine(quarantine, OwnerFile));
        }

        FileCalls.SyncDirectory(quarantine);
        FileCalls.SyncDirectory(path);
        var created = CreateFirstGeneration(path, clusterName, replacement: true);
        return (created, $"{reason} The old data is in '{quarantine}'. This node continues with a new disk.");
    }

    private static string? ReadCurrentOrThrow(string path)
    {
        try
        {
            return ReadCurrent(path);
        }
        catch (IOException e)
        {
            throw ReadFailureException.Refusal(Path.Combine(path, Current), e.Message, e);
        }
    }
}
