namespace RestReplicas.Storage.DataDirectories;

/// <summary>
/// An allocated file that reserves disk space for votes, configurations, deletes and trimming (PROTOCOL.md, Disks that fail). It is deleted
/// when the disk is full. One thread at a time may release or check it.
/// </summary>
internal sealed partial class SpaceReserve
{
    private readonly string _root;
    private readonly string _file;
    private readonly long _bytes;
    private readonly ILogger _log;
    private volatile bool _isAllocated;
    private bool _triedToRestore;

    /// <summary>Allocates the reserve, if there is space.</summary>
    public SpaceReserve(string dataDirectory, long bytes, ILogger log)
    {
        _root = dataDirectory;
        _file = Path.Combine(dataDirectory, "reserve");
        _log = log;
        _bytes = bytes;
        _isAllocated = Allocate(_bytes);
    }

    public bool IsAllocated => _isAllocated;

    /// <summary>Releases the reserve. Returns true if a write that has found no space may find space now.</summary>
    public bool Release()
    {
        if (_bytes == 0 || !_isAllocated)
        {
            // This write may have failed only because an attempt to restore the reserve took the space for a moment.
            var tried = _triedToRestore;
            _triedToRestore = false;
            return tried;
        }

        File.Delete(_file);
        _isAllocated = false;
        LogReleased(_log, _root);
        return true;
    }

    /// <summary>Notices if somebody has deleted the file.</summary>
    /// <param name="mayRestore">Whether a missing reserve is allocated again. That needs space for two.</param>
    public void Check(bool mayRestore)
    {
        if (_isAllocated)
        {
            _isAllocated = File.Exists(_file);
        }
        else if (mayRestore)
        {
            _isAllocated = Allocate(2 * _bytes);
        }
    }

    /// <summary>Allocates the reserve. Returns false if there is not enough space; then no file is left.</summary>
    /// <param name="bytesNeeded">
    /// Bytes that must be free. They are allocated for a moment, because there is no other way to see a quota.
    /// </param>
    private bool Allocate(long bytesNeeded)
    {
        if (_bytes == 0 || (File.Exists(_file) && new FileInfo(_file).Length == _bytes))
        {
            return true;
        }

        try
        {
            using (var handle = File.OpenHandle(_file, FileMode.Create, FileAccess.Write))
            {
                if (DiskBlocks.TryAllocate(handle, bytesNeeded))
                {
                    RandomAccess.SetLength(handle, _bytes);
                    return true;
                }
            }

            File.Delete(_file);
            _triedToRestore = true;
        }
        catch (IOException e)
        {
            LogUnknown(_log, _root, e);
        }

        return false;
    }

    [LoggerMessage(LogLevel.Error, "The disk of '{Directory}' is full: the reserve is released")]
    private static partial void LogReleased(ILogger log, string directory);

    [LoggerMessage(LogLevel.Warning, "The free space on the disk of '{Directory}' could not be determined")]
    internal static partial void LogUnknown(ILogger log, string directory, Exception cause);
}
