using RestReplicas.Storage.Files;

namespace RestReplicas.CommandLine.Restore;

/// <summary>
/// The data directory of one <c>open</c> or dry run, in the folder for temporary files. It holds documents that are not encrypted, so it
/// is removed however the process ends. If the process is killed, the kernel releases a lock, and the next such command removes the
/// directory.
/// </summary>
internal sealed class TemporaryData : IDisposable
{
    private const string Prefix = "restreplicas-open-";
    private const string DataName = "data";
    private const string LockName = "lock";

    /// <summary>The removal is repeated if another thread has added a file meanwhile.</summary>
    private const int RemovalAttempts = 10;

    private readonly Lock _lock = new();
    private readonly EndingSignals _signals;
    private readonly string _root = "";
    private readonly FileStream? _lockFile;
    private volatile Action? _stop;

    /// <exception cref="StartupException">The folder for temporary files cannot be used.</exception>
    public TemporaryData()
    {
        lock (_lock) // a signal waits until there is something to remove
        {
            _signals = new(OnSignal);
            AppDomain.CurrentDomain.ProcessExit += OnExit;
            AppDomain.CurrentDomain.UnhandledException += OnExit;
            try
            {
                _root = Directory.CreateTempSubdirectory(Prefix).FullName;
                _lockFile = new(Path.Combine(_root, LockName), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
                _lockFile.WriteByte((byte)'\n'); // says that the lock was taken
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Dispose();
                throw new StartupException($"'{Path.GetTempPath()}' cannot be used: {e.Message} Set TMPDIR to another folder.", e);
            }
        }
    }

    public string Data => Path.Combine(_root, DataName);

    public string CreateData()
    {
        DataFolders.Create(Data);
        return Data;
    }

    /// <summary>
    /// From now on, a signal calls <paramref name="stop"/> instead of ending the process. The caller then disposes this object.
    /// </summary>
    public void StopOnSignal(Action stop) => _stop = stop;

    /// <summary>Removes the directories of this user's killed processes.</summary>
    public void RemoveAbandoned()
    {
        if (IsAbandoned(_root))
        {
            return; // locks have no effect on this file system, so every directory would seem abandoned
        }

        var withoutLinks = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        var similar = Directory.GetDirectories(Path.GetDirectoryName(_root)!, $"{Prefix}*", withoutLinks);
        foreach (var root in similar.Where(other => other.Length == _root.Length && IsAbandoned(other))) // a copy has a longer name
        {
            Remove(root, lockFile: null);
        }
    }

    public void Dispose()
    {
        RemoveOwn();
        _signals.Dispose();
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        AppDomain.CurrentDomain.UnhandledException -= OnExit;
    }

    private void OnSignal(PosixSignalContext signal)
    {
        if (_stop is { } stop)
        {
            signal.Cancel = true;
            stop();
        }
        else
        {
            RemoveForGood();
        }
    }

    private void OnExit(object? sender, EventArgs arguments) => RemoveForGood();

    /// <summary>The process is about to end, but until then its other threads go on with the restore.</summary>
    private void RemoveForGood()
    {
        DataFolders.StopCreating();
        RemoveOwn();
    }

    private void RemoveOwn()
    {
        lock (_lock)
        {
            Remove(_root, _lockFile);
        }
    }

    private bool IsAbandoned(string root)
    {
        try
        {
            var lockFile = new FileInfo(Path.Combine(root, LockName));
            var isOfOtherUser = FileOwners.Of(root) != FileOwners.Of(_root);
            if (isOfOtherUser || lockFile is not { Exists: true, Length: > 0 }) // without content, its process is about to take the lock
            {
                return false;
            }

            lockFile.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // it is locked, or was just removed
        }
    }

    /// <summary>Removes the lock file last, so that the next <c>open</c> completes a removal that was interrupted.</summary>
    private static void Remove(string root, FileStream? lockFile)
    {
        var data = Path.Combine(root, DataName);
        for (var attempt = 1; Directory.Exists(root); attempt++)
        {
            try
            {
                if (Directory.Exists(data))
                {
                    Directory.Delete(data, recursive: true);
                }

                lockFile?.Dispose();
                Directory.Delete(root, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (attempt == RemovalAttempts)
                {
                    Console.Error.WriteLine($"'{root}' holds documents, and cannot be removed: {e.Message} Delete it yourself.");
                    return;
                }
            }
        }
    }
}
