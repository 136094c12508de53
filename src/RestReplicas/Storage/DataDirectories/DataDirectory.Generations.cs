using RestReplicas.Storage.Files;

namespace RestReplicas.Storage.DataDirectories;

// A database is replaced by a new generation: a directory of its own. The file "current" names the generation in use, so a
// crash never leaves a mixture of two.
public sealed partial class DataDirectory
{
    /// <summary>
    /// The file that marks a generation that was never current: a crash can leave it incomplete, and nothing depends on it.
    /// </summary>
    private const string Unfinished = "unfinished";

    /// <summary>
    /// The file that marks the state of a generation as damaged. It contains the reason, and is deleted with the generation.
    /// </summary>
    private const string DamagedMark = "damaged";

    /// <summary>The folder of a new generation until it is marked as unfinished.</summary>
    private const string Nameless = "making";

    private const string DatabaseName = "replica.db";

    /// <summary>The file that names the current generation.</summary>
    private const string Current = "current";

    private static string? ReadCurrent(string path)
    {
        var pointer = Path.Combine(path, Current);
        if (!FileStatus.Exists(pointer))
        {
            return null;
        }

        // Only names like "gen-12" are accepted, so the path stays inside the directory.
        var name = File.ReadAllText(pointer).TrimEnd('\n');
        if (!name.StartsWith("gen-", StringComparison.Ordinal)
            || !long.TryParse(name.AsSpan(4), NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            throw new DamagedDiskException($"The data directory '{path}' is damaged: its file 'current' does not name a generation.");
        }

        if (!FileStatus.Exists(Path.Combine(path, name, DatabaseName)))
        {
            throw new DamagedDiskException(
                $"The data directory '{path}' is damaged: '{name}/{DatabaseName}' is missing, although 'current' names it.");
        }

        return name;
    }

    /// <summary>Creates the first generation, and makes it current once it is durable.</summary>
    private static string CreateNew(string path, string clusterName)
    {
        foreach (var generation in Directory.EnumerateDirectories(path, "gen-*"))
        {
            if (!FileStatus.Exists(Path.Combine(generation, Unfinished)))
            {
                throw new DamagedDiskException(
                    $"The data directory '{path}' is damaged: it holds '{Path.GetFileName(generation)}', "
                    + "but no file 'current' that says whether it is in use.");
            }
        }

        return CreateFirstGeneration(path, clusterName, replacement: false);
    }

    private static string CreateFirstGeneration(string path, string clusterName, bool replacement)
    {
        const string first = "gen-1";
        var pointer = CreateGeneration(path, first, created =>
        {
            DatabaseFormat.Create(Path.Combine(created, DatabaseName), clusterName, replacement);
            FileCalls.SyncParentOf(path);
        });
        DurableFile.Rename(pointer, Path.Combine(path, Current));
        return first;
    }

    /// <summary>
    /// Creates a generation. If one with this name exists, it was never current, and is replaced. The new generation is marked as
    /// unfinished before it gets its name. Returns the path of a pointer file: renaming it to <c>current</c> makes the generation current.
    /// The file and the generation are durable.
    /// </summary>
    /// <param name="fill">Puts a database into the directory.</param>
    private static string CreateGeneration(string path, string name, Action<string> fill)
    {
        var created = Path.Combine(path, name);
        var nameless = Path.Combine(path, Nameless);
        if (Directory.Exists(created))
        {
            Directory.Delete(created, recursive: true);
        }

        DataFolders.Create(nameless);
        DurableFile.Replace(Path.Combine(nameless, Unfinished), []);
        Renames.MoveDirectory(nameless, created);
        FileCalls.SyncDirectory(path);
        try
        {
            fill(created);
            FileCalls.SyncDirectory(created);
            using var pointer = DurableFile.CreateBeside(Path.Combine(path, Current));
            pointer.Write(Encoding.UTF8.GetBytes(name + "\n"));
            pointer.Complete();
            FileCalls.SyncDirectory(path);
            return pointer.Name;
        }
        catch
        {
            DeleteUnfinished(created);
            throw;
        }
    }

    private static long NumberOf(string generation) => long.Parse(generation.AsSpan(4), CultureInfo.InvariantCulture);

    private static string Next(string generation) => $"gen-{NumberOf(generation) + 1}";

    /// <summary>
    /// Makes the new generation current by renaming its pointer file. The generation and the file are already durable. If renaming fails,
    /// it is not known which generation is current, so the process must stop. The next start can use either generation: they have the same
    /// term, vote and acknowledged entries.
    /// </summary>
    private void Switch(string name, string pointer)
    {
        try
        {
            lock (_switching)
            {
                DurableFile.Rename(pointer, Path.Combine(Root, Current));
                _database = Path.Combine(Root, name, DatabaseName);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvariantBrokenException($"the file 'current' in '{Root}' could not be replaced: {e.Message}");
        }
    }

    private static void DeleteUnfinished(string generation)
    {
        try
        {
            Directory.Delete(generation, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is marked as unfinished, so the next start deletes it.
        }
    }

    /// <summary>
    /// Deletes the earlier generations, and the next one, which never became current. If one cannot be deleted, the next start tries again.
    /// A higher number is that of an operator's copy, such as <c>gen-20270104</c>.
    /// </summary>
    private void RemoveOldGenerations()
    {
        try
        {
            File.Delete(Path.Combine(Generation, Unfinished));
            var current = Path.GetFileName(Generation);
            var own = OwnNames.GenerationsIn(Root).Where(other => NumberOf(Path.GetFileName(other)) <= NumberOf(current) + 1);
            foreach (var other in own.Append(Path.Combine(Root, Nameless)))
            {
                if (Path.GetFileName(other) != current && Directory.Exists(other))
                {
                    Directory.Delete(other, recursive: true);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }
}
