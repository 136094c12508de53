using RestReplicas.Storage.Files;
using RestReplicas.Storage.Restore;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.DataDirectories;

// Recovers one disk or a backup as a new cluster. The result is a new generation, so nothing changes until it becomes current.
public sealed partial class DataDirectory
{
    /// <summary>
    /// The file that exists from the start of a recovery until it has ended, and names the new generation. It stays after an interruption.
    /// </summary>
    private const string RecoveringMark = "recovering";

    /// <summary>The folder into which a recovery unpacks a backup. Nothing else uses it.</summary>
    private const string ScratchName = "recovering-scratch";

    /// <exception cref="StartupException">The directory has data. The remains of an interrupted recovery do not count.</exception>
    internal static void RefuseData(string path)
    {
        if (File.Exists(Path.Combine(path, Current)) || FindUsedGeneration(path) is not null)
        {
            throw new StartupException(
                $"'{path}' already contains data: a backup can only be recovered into an empty directory. Move it aside first. "
                + "Nothing was changed.");
        }
    }

    /// <summary>Returns the name of a generation that a node may have used; null if there is none.</summary>
    private static string? FindUsedGeneration(string path)
    {
        var interrupted = InterruptedGeneration(path);
        return (Directory.Exists(path) ? OwnNames.GenerationsIn(path) : [])
            .Where(generation => !File.Exists(Path.Combine(generation, Unfinished)))
            .Select(Path.GetFileName)
            .Where(name => name != interrupted)
            .Max(StringComparer.Ordinal);
    }

    /// <summary>The name of the generation that an interrupted recovery was creating; null if none was interrupted.</summary>
    private static string? InterruptedGeneration(string path)
    {
        var mark = Path.Combine(path, RecoveringMark);
        return File.Exists(mark) ? File.ReadAllText(mark).TrimEnd('\n') : null;
    }

    private static void RefuseUnfinishedRecovery(string path)
    {
        var mark = Path.Combine(path, RecoveringMark);
        if (File.Exists(mark))
        {
            throw new StartupException(
                $"A restore into '{path}' was interrupted, so this node does not start. Run the same 'recover' again. To start without "
                + $"that restore, delete '{mark}'.");
        }
    }

    /// <summary>A data directory that is locked for a recovery. Its methods throw <see cref="StartupException"/> to refuse.</summary>
    internal sealed class Recovery : IDisposable
    {
        /// <summary>A removal is repeated if the recovery's thread has added a file meanwhile.</summary>
        private const int RemovalAttempts = 10;

        private readonly Lock _ending = new();
        private readonly FileStream _lockFile;
        private readonly string? _current;
        private State _state;

        /// <summary>Whether this recovery, or an interrupted one, has begun to create <see cref="Generation"/>.</summary>
        private volatile bool _ownsGeneration;

        private Recovery(string root, FileStream lockFile, string? current)
        {
            Root = root;
            _lockFile = lockFile;
            _current = current;
        }

        private enum State
        {
            Locked,
            Begun,

            /// <summary>Begun after an interrupted recovery, whose mark must stay until one succeeds.</summary>
            BegunAgain,
            Interrupted,

            /// <summary>The new generation may be current, even if the rename has failed. So it is not removed any more.</summary>
            Committing,
            Finished,
        }

        public string Root { get; }

        /// <summary>The database that the directory has; null if it has none.</summary>
        public string? Database => _current is null ? null : Path.Combine(Root, _current, DatabaseName);

        /// <summary>Why the node has marked its state as damaged; null if it has not.</summary>
        public string? Damage => _current is not null && File.Exists(DamageFile) ? File.ReadAllText(DamageFile) : null;

        private string DamageFile => Path.Combine(Root, _current!, DamagedMark);

        private string Mark => Path.Combine(Root, RecoveringMark);

        private string Generation => _current is null ? "gen-1" : Next(_current);

        /// <summary>Locks the directory of a stopped node, to recover its own data.</summary>
        public static Recovery OfDisk(string path) => Directory.Exists(path)
            ? Open(path, ReadCurrentOfDisk)
            : throw new StartupException($"There is no '{Path.GetFullPath(path)}'.");

        /// <summary>Creates or locks a directory without data, to recover a backup.</summary>
        /// <param name="countsAsEmpty">Whether a database may be replaced; null if none may.</param>
        public static Recovery IntoEmpty(string path, Func<string, bool>? countsAsEmpty = null) => Open(path, root =>
        {
            if (countsAsEmpty is not null && ReadCurrent(root) is { } current && countsAsEmpty(Path.Combine(root, current, DatabaseName)))
            {
                return current;
            }

            RefuseData(root);
            return null;
        });

        /// <summary>Removes what an interrupted recovery has left. From now on, no node starts here until a recovery has ended.</summary>
        public void Begin() => Explain(Root, () =>
        {
            lock (_ending)
            {
                _state = File.Exists(Mark) ? State.BegunAgain : State.Begun;
                _ownsGeneration = InterruptedGeneration(Root) == Generation;
                DurableFile.Replace(Mark, Encoding.UTF8.GetBytes(Generation + "\n"));
                RemoveUnfinishedData();
            }

            return true;
        });

        /// <summary>Creates the folder into which a backup is unpacked.</summary>
        public string CreateScratch()
        {
            var scratch = Path.Combine(Root, ScratchName);
            DataFolders.Create(scratch);
            return scratch;
        }

        /// <summary>Creates a generation with the recovered database, and makes it current.</summary>
        /// <param name="source">A backup, or <see cref="Database"/>.</param>
        /// <param name="log">The archived log after the backup.</param>
        /// <param name="origin">Returns the <see cref="ClusterLineage.Origin"/> of the new cluster.</param>
        public RecoveryResult Run(string source, RecoveryOptions options, IEnumerable<Entry> log, Func<RecoveryResult, string?> origin)
        {
            RecoveryResult recovered = null!;
            var revoked = new RevokedKeys(Root);
            revoked.Add(options.RevokedKeys);
            options = options with { RevokedKeys = revoked.All };
            _ownsGeneration = true;
            var pointer = CreateGeneration(Root, Generation, created =>
            {
                recovered = ClusterRecovery.Recover(source, Path.Combine(created, DatabaseName), options, log);
                FileCalls.SyncParentOf(Root);
            });
            lock (_ending)
            {
                if (_state == State.Interrupted)
                {
                    throw new IOException("It was interrupted.");
                }

                RemoveFolder(ScratchName);
                WriteLineage(recovered, origin);
                revoked.Save();
                FileOwners.GiveAllToOwnerOf(Root);

                // The mark itself becomes the pointer, so that one rename ends the recovery.
                DurableFile.Rename(pointer, Mark);
                _state = State.Committing;
                DurableFile.Rename(Mark, Path.Combine(Root, Current));
                _state = State.Finished;
            }

            return recovered;
        }

        /// <summary>Removes the unfinished data, which is not encrypted, because the process is about to end. The mark stays.</summary>
        /// <returns>False if the recovery has finished.</returns>
        public bool Interrupt()
        {
            lock (_ending)
            {
                if (_state is State.Begun or State.BegunAgain)
                {
                    _state = State.Interrupted;
                    RemoveUnfinishedData();
                }

                return _state != State.Finished;
            }
        }

        /// <summary>After a refusal, leaves the directory as it was.</summary>
        public void Dispose()
        {
            lock (_ending)
            {
                using var unlock = _lockFile;
                if (_state is State.Begun or State.BegunAgain)
                {
                    RemoveUnfinishedData();
                }

                if (_state == State.Begun)
                {
                    File.Delete(Mark);
                }
            }
        }

        private static string? ReadCurrentOfDisk(string root)
        {
            var current = ReadCurrent(root);
            if (current is null && FindUsedGeneration(root) is { } generation)
            {
                throw new StartupException(
                    $"The data directory '{root}' has '{generation}', but no file 'current' that says whether it is in use. Recover the "
                    + $"disk of another node, or a backup. If neither is left, write the line '{generation}' to "
                    + $"'{Path.Combine(root, Current)}', and run this again. Nothing was changed.");
            }

            return current;
        }

        private static Recovery Open(string path, Func<string, string?> readCurrent)
        {
            SqliteConnections.CheckLibrary();
            var root = Path.GetFullPath(path);
            return Explain(root, () =>
            {
                CreateRoot(root);
                var lockFile = LockDirectory(root);
                try
                {
                    FileOwners.GiveAllToOwnerOf(root); // a refused recovery leaves the new lock file
                    return new Recovery(root, lockFile, readCurrent(root));
                }
                catch
                {
                    lockFile.Dispose();
                    throw;
                }
            });
        }

        private static T Explain<T>(string root, Func<T> work)
        {
            try
            {
                return work();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartupException($"The data directory '{root}' cannot be used: {e.Message} Nothing was changed.", e);
            }
        }

        /// <summary>Written before the generation becomes current. Until then no disk belongs to the new cluster.</summary>
        private void WriteLineage(RecoveryResult recovered, Func<RecoveryResult, string?> origin)
        {
            if (recovered.From is not { } from)
            {
                return;
            }

            var earlier = ClusterLineage.Read(Root) is { } known && known.Cluster == from ? known.RestoredFrom : [];
            var lineage = new ClusterLineage(recovered.Cluster)
            {
                RestoredFrom = [from, .. earlier],
                RestoredAt = recovered.Last.Index + 1,
                Origin = origin(recovered),
            };
            lineage.Write(Root);
        }

        private void RemoveUnfinishedData()
        {
            if (_ownsGeneration)
            {
                RemoveFolder(Generation);
                RemoveFolder(Nameless);
            }

            RemoveFolder(ScratchName);
        }

        private void RemoveFolder(string name)
        {
            var folder = Path.Combine(Root, name);
            for (var attempt = 0; attempt < RemovalAttempts && Directory.Exists(folder); attempt++)
            {
                DeleteUnfinished(folder);
            }
        }
    }
}
