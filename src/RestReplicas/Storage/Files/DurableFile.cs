using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Files;

/// <summary>
/// Writes a file so that it is on the disk, or says that it is not. A new file is deleted unless it is completed. After an error, every
/// call throws that error again: the kernel has dropped the changes, and would let a second sync succeed.
/// </summary>
internal sealed partial class DurableFile : Stream
{
    /// <summary>The size of the parts in which a file goes to the disk: a hundredth of a second on a cloud's standard disk.</summary>
    public const int PartBytes = 1 << 20;

    private const int BufferBytes = 64 << 10;

    private readonly FileStream _stream;
    private readonly SafeFileHandle _handle;
    private FileWriteException? _failure;
    private long _writtenBack;
    private bool _isSynced;
    private bool _isKept;

    private DurableFile(string path, FileMode mode, UnixFileMode? permissions = null)
    {
        Name = path;
        _stream = SqliteFiles.Open(path, FileAccess.Write, mode, permissions, BufferBytes); // SQLite writes the copies of databases
        _handle = _stream.SafeFileHandle;
    }

    /// <summary>The file's path while it is written.</summary>
    public string Name { get; }

    /// <summary>Called with the file's length after each part has gone to the disk.</summary>
    public Action<long>? PartWritten { get; set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => _failure is null ? _stream.Length : throw _failure;

    public override long Position
    {
        get => _stream.Position;
        set => throw new NotSupportedException();
    }

    /// <summary>Creates a file under a name that nothing relies on yet. Deletes an existing one, whose permissions may differ.</summary>
    /// <param name="isPrivate">Whether only the owner may read the file. On Windows, the directory's permissions apply.</param>
    public static DurableFile Create(string temporary, bool isPrivate = true)
    {
        File.Delete(temporary);
        return new DurableFile(temporary, FileMode.CreateNew, isPrivate ? FilePermissions.ForOwner : FilePermissions.ForAll);
    }

    /// <summary>Like <see cref="Create"/>, but appends to an existing file.</summary>
    public static DurableFile Resume(string temporary)
    {
        var file = new DurableFile(temporary, FileMode.OpenOrCreate, FilePermissions.ForAll);
        file._writtenBack = file._stream.Seek(0, SeekOrigin.End);
        return file;
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ThrowIfFailed();
        try
        {
            _stream.Write(buffer);
        }
        catch (Exception e) when (IsWriteError(e))
        {
            throw Fail(e);
        }

        WriteBackIfDue(start: _writtenBack, end: _stream.Position);
    }

    /// <summary>Sends what SQLite has added to the disk, and returns the file's length.</summary>
    public long WriteBackGrowth()
    {
        // Begin at the start, because SQLite writes the inner pages of a tree late. Thousands of pages would be left to one sync.
        var length = Length;
        WriteBackIfDue(start: 0, length);
        return length;
    }

    public override void Flush() => Checked(_stream.Flush);

    public override void SetLength(long value)
    {
        Checked(() => _stream.SetLength(value));
        _writtenBack = Math.Min(_writtenBack, value);
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <summary>Brings the content to the disk. Only then does a check of the file say anything about the disk.</summary>
    public void SyncAndClose()
    {
        if (!_isSynced)
        {
            Flush();
            Checked(() => FileCalls.Sync(_handle, Name));
            Checked(() => FileCalls.Close(_handle, Name));
            _isSynced = true;
        }
    }

    /// <summary>Keeps the file under its temporary name, which a power failure may lose.</summary>
    public void Complete()
    {
        SyncAndClose();
        _isKept = true;
    }

    /// <summary>Gives the file its final name.</summary>
    /// <inheritdoc cref="Rename"/>
    public void CompleteAs(string path)
    {
        SyncAndClose();
        Rename(Name, path);
        _isKept = true;
    }

    protected override void Dispose(bool disposing)
    {
        _handle.Dispose(); // first, so that the stream does not write its buffer
        _stream.Dispose();
        if (!_isKept)
        {
            DeleteUnfinished(Name);
        }

        base.Dispose(disposing);
    }

    private static void DeleteUnfinished(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The error that has left the file unfinished says more.
        }
    }

    /// <summary>.NET reports a file that is too large for its file system as an argument out of range.</summary>
    private static bool IsWriteError(Exception e) => e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException;

    private void WriteBackIfDue(long start, long end)
    {
        if (end - _writtenBack >= PartBytes)
        {
            Flush();
            Checked(() => FileCalls.WriteBack(_handle, Name, start, end));
            _writtenBack = end;
            PartWritten?.Invoke(end);
        }
    }

    private void Checked(Action call)
    {
        ThrowIfFailed();
        try
        {
            call();
        }
        catch (Exception e) when (IsWriteError(e))
        {
            throw Fail(e);
        }
    }

    private void ThrowIfFailed()
    {
        if (_failure is not null)
        {
            throw _failure;
        }
    }

    private FileWriteException Fail(Exception cause) => _failure = new FileWriteException(cause.Message, cause.HResult);
}
