using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Storage;

// Recovers one disk or a backup as a new cluster. The result is a new generation, so nothing changes until it becomes
// current.
public sealed partial class DataDirectory
{
    /// <summary>
    /// Creates a directory into which a backup is unpacked before it is recovered. A later start empties it.
    /// </summary>
    /// <exception cref="StartupException">The data directory contains data, or cannot be used.</exception>
    internal static string CreateScratch(string path)
    {
        path = Path.GetFullPath(path);
        try
        {
            CreateRoot(path);
            RefuseData(path);
            var scratch = Path.Combine(path, SnapshotsName);
            DataFolders.Create(scratch);
            return scratch;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"The data directory '{path}' cannot be used: {e.Message}", e);
        }
    }

    /// <param name="from">A backup, which needs an empty directory; null to recover the data in the directory.</param>
    /// <param name="approve">Called with the voters in force. It can throw to cancel the recovery.</param>
    /// <param name="log">The archived log after the backup; null for none.</param>
    /// <param name="origin">Returns the <see cref="ClusterLineage.Origin"/> of the new cluster.</param>
    internal static RecoveryResult Recover(
        string path,
        string? from,
        string clusterName,
        NodeName name,
        Action<IReadOnlyList<Voter>> approve,
        bool force,
        IEnumerable<IReadOnlyList<Entry>>? log = null,
        Func<RecoveryResult, string>? origin = null)
    {
        SqliteConnections.CheckLibrary();
        path = Path.GetFullPath(path);
        try
        {
            var sourceExists = from is null ? Directory.Exists(path) : File.Exists(from);
            if (!sourceExists)
            {
                throw new StartupException($"There is no '{from ?? path}'.");
            }

            CreateRoot(path);
            using var lockFile = LockDirectory(path);
            DataDirectoryOwner.GiveAll(path); // called here too, because a refused recovery leaves the new lock file
            if (from is not null)
            {
                RefuseData(path);
                return RecoverInto(
                    path, "gen-1", origin, database => ClusterRecovery.Recover(from, database, clusterName, name, approve, force, log));
            }

            var current = GenerationToRecover(path, force);
            var source = Path.Combine(path, current, DatabaseName);
            return RecoverInto(
                path,
                Next(current),
                origin,
                database => ClusterRecovery.Recover(source, database, clusterName, name, approve, force, log: null));
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL)
        {
            throw new StartupException($"The disk of '{path}' has no room for the recovered data. Free some. Nothing was changed.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException or InvalidDataException)
        {
            throw new StartupException($"'{from ?? path}' cannot be recovered: {e.Message} Nothing was changed.", e);
        }
    }

    /// <summary>Returns the name of the current generation. Throws if there is none, or if it is damaged and not forced.</summary>
    private static string GenerationToRecover(string path, bool force)
    {
        var current = ReadCurrent(path) ?? throw new StartupException($"'{path}' contains no data. Use --from FILE to recover a backup.");
        var mark = Path.Combine(path, current, DamagedMark);
        if (!force && File.Exists(mark))
        {
            throw new StartupException(
                $"The state in '{path}' is damaged: {File.ReadAllText(mark)} Recover the data of another node, or a backup. "
                + "Nothing was changed. (--force recovers the damaged state.)");
        }

        return current;
    }

    /// <summary>Creates a generation with the recovered database, and makes it current.</summary>
    /// <param name="fill">Creates the database at the path that it is given.</param>
    private static RecoveryResult RecoverInto(
        string path, string generation, Func<RecoveryResult, string>? origin, Func<string, RecoveryResult> fill)
    {
        RecoveryResult recovered = null!;
        var pointer = CreateGeneration(path, generation, created =>
        {
            recovered = fill(Path.Combine(created, DatabaseName));
            DurableFiles.SyncParentOf(path);
        });
        if (recovered.From is { } from)
        {
            // Written before the generation becomes current. Until then no disk belongs to the new cluster, and the file
            // is ignored.
            var earlier = ClusterLineage.Read(path) is { } known && known.Cluster == from ? known.RestoredFrom : [];
            var lineage = new ClusterLineage(recovered.Cluster)
            {
                RestoredFrom = [from, .. earlier],
                RestoredAt = recovered.Last.Index + 1,
                Origin = origin?.Invoke(recovered),
            };
            lineage.Write(path);
        }

        DataDirectoryOwner.GiveAll(path);
        DurableFiles.Commit(pointer, Path.Combine(path, Current));
        return recovered;
    }

    private static void RefuseData(string path)
    {
        if (File.Exists(Path.Combine(path, Current)) || Directory.EnumerateDirectories(path, "gen-*").Any())
        {
            throw new StartupException(
                $"'{path}' already contains data: a backup can only be recovered into an empty directory. Nothing was changed.");
        }
    }
}
