using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.Common;

/// <summary>
/// The output of a command. A file gets its name when it is complete; until then, it has a name that no other run uses. Symbolic links are
/// followed. If the target is not a regular file, such as a pipe, the command writes into it and does not replace it.
/// </summary>
internal sealed partial class OutputFile : IDisposable
{
    private const int BufferSize = 64 * 1024;

    /// <summary>The maximum age of an unfinished file. Older ones were left by runs that were killed, and are deleted.</summary>
    private static readonly TimeSpan LongestRun = TimeSpan.FromDays(1);

    private readonly string _target;
    private readonly Stream _stream;
    private readonly List<PosixSignalRegistration> _signals = [];

    /// <param name="path">The file's path; null for standard output.</param>
    public OutputFile(string? path)
    {
        _target = Follow(path ?? StandardOutput.Path);
        if (_target == Follow(StandardOutput.Path))
        {
            _stream = StandardOutput.Open(BufferSize);
        }
        else if (Path.Exists(_target) && (FileStatus.IsOpenFile(_target) || !FileStatus.IsPlainFile(_target)))
        {
            var mode = FileStatus.IsPlainFile(_target) ? FileMode.Append : FileMode.Open;
            _stream = new FileStream(_target, mode, FileAccess.Write, FileShare.ReadWrite, BufferSize);
        }
        else
        {
            var folder = Path.GetDirectoryName(_target)!;
            if (!Directory.Exists(folder))
            {
                throw new UserErrorException($"There is no folder {folder}. Create it, or name another one.");
            }

            RemoveAbandoned(folder, _target);
            Unfinished = $"{_target}.{Path.GetRandomFileName()}.partial";
            _stream = DurableFile.Create(Unfinished);
            _signals = DeleteOnSignals(Unfinished);
        }
    }

    public Stream Content => _stream;

    /// <summary>The file's name until it is complete; null if the output is not a regular file.</summary>
    public string? Unfinished { get; }

    /// <summary>Brings the content to the disk, if the output is on one. Nothing can be written afterwards.</summary>
    public void Sync()
    {
        if (_stream is DurableFile file)
        {
            file.SyncAndClose();
            return;
        }

        _stream.Flush();
        if (_stream is FileStream { CanSeek: true } opened)
        {
            FileCalls.Sync(opened.SafeFileHandle, _target);
        }
        else if (_stream is BufferedStream)
        {
            StandardOutput.Sync();
        }
    }

    public void Complete()
    {
        Sync();
        (_stream as DurableFile)?.CompleteAs(_target);
    }

    public void Dispose()
    {
        _signals.ForEach(signal => signal.Dispose());
        _stream.Dispose();
    }

    private static List<PosixSignalRegistration> DeleteOnSignals(string file)
    {
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];
        return [.. signals.Select(signal => PosixSignalRegistration.Create(signal, _ => File.Delete(file)))];
    }

    private static void RemoveAbandoned(string folder, string target)
    {
        try
        {
            var abandoned = Directory.EnumerateFiles(folder, "*.partial")
                .Where(file => file.StartsWith(target, StringComparison.Ordinal) && UnfinishedSuffix().IsMatch(file.AsSpan(target.Length)))
                .Where(file => File.GetLastWriteTimeUtc(file) < DateTime.UtcNow - LongestRun)
                .ToList();
            abandoned.ForEach(File.Delete);
        }
        catch (UnauthorizedAccessException)
        {
            // The files belong to another user.
        }
    }

    [GeneratedRegex(@"\A\.[a-z0-5]{8}\.[a-z0-5]{3}\.partial\z")]
    private static partial Regex UnfinishedSuffix();

    /// <summary>Follows links one by one, even to a file that does not exist yet, but not those in /proc, which are open files.</summary>
    private static string Follow(string path, int left = 40)
    {
        path = Path.GetFullPath(path);
        if (left == 0 || Path.GetDirectoryName(path) is not { } folder || FileStatus.IsOpenFile(path))
        {
            return path;
        }

        path = Path.Combine(Follow(folder, left), Path.GetFileName(path));
        if (FileStatus.IsOpenFile(path) || new FileInfo(path).LinkTarget is not { } target)
        {
            return path;
        }

        return Follow(Path.Combine(Path.GetDirectoryName(path)!, target), left - 1);
    }
}
