using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Combines the writes of a transaction to the WAL. SQLite writes the header and the page of each frame separately: some eighty writes for
/// thirty documents, which take longer than the sync. This class replaces methods of the writer's WAL file
/// (https://sqlite.org/c3ref/io_methods.html), and buffers appended data until the frame that commits. Other connections do not read these
/// frames before the commit. When the writer itself reads from the WAL, the buffer is written first. On Linux it also syncs with fdatasync
/// instead of fsync, so that journaling file systems need not commit the file's timestamps. <see cref="WalFrames"/> sees every write.
/// </summary>
internal sealed unsafe class WalWriteBuffer : IDisposable
{
    /// <summary>
    /// Size in bytes: room for a page of at most 64 KiB, but less than 2^17, because SQLite cuts the length of a write to 17 bits.
    /// </summary>
    private const int Capacity = (1 << 17) - 1;

    private const int SyncFailed = SQLITE_IOERR | (4 << 8); // SQLITE_IOERR_FSYNC

    /// <summary>
    /// The function fdatasync. It is looked up in the main program, where SQLite finds fsync too, so that tests can replace both.
    /// </summary>
    private static readonly delegate* unmanaged[Cdecl]<int, int> SyncData = OperatingSystem.IsLinux()
        ? (delegate* unmanaged[Cdecl]<int, int>)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "fdatasync")
        : null;

    private readonly NativeFile* _file;
    private readonly NativeMethods* _sqliteMethods;
    private readonly WalFrames _frames;
    private readonly bool _joins;
    private readonly SafeFileHandle _wal;
    private readonly byte* _buffer;
    private readonly GCHandle _handle;
    private int _length;
    private long _end;
    private bool _isCommitFrame;
    private bool _directorySynced;

    /// <param name="writer">A connection with an open WAL. It must be closed after this object.</param>
    /// <param name="joins">False to leave all writes and syncs to SQLite.</param>
    public WalWriteBuffer(SqliteConnection writer, WalFrames frames, bool joins)
    {
        var file = NativeFile.WalOf(writer.Handle!);
        if (file is null)
        {
            throw new SqliteException("SQLite did not return the file of its WAL.", SQLITE_ERROR);
        }

        _file = file;
        _frames = frames;
        _joins = joins;
        _sqliteMethods = file->Methods;
        var database = sqlite3_db_filename(writer.Handle, "main").utf8_to_string();
        _wal = File.OpenHandle(database + "-wal", FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        _buffer = (byte*)NativeMemory.Alloc(Capacity);
        _handle = GCHandle.Alloc(this);
        var replaced = (ReplacedMethods*)NativeMemory.Alloc((nuint)sizeof(ReplacedMethods));
        *replaced = new() { Methods = *_sqliteMethods, Buffer = GCHandle.ToIntPtr(_handle) };
        replaced->Methods.Read = &Read;
        replaced->Methods.Write = &Write;
        replaced->Methods.Truncate = &Truncate;
        replaced->Methods.Sync = &Sync;
        file->Methods = &replaced->Methods;
    }

    public void Dispose()
    {
        NativeMemory.Free(_file->Methods);
        _file->Methods = _sqliteMethods;
        NativeMemory.Free(_buffer);
        _wal.Dispose();
        _handle.Free();
    }

    private int Add(byte* bytes, int length, long offset)
    {
        var written = new ReadOnlySpan<byte>(bytes, length);
        _frames.RecordWrite(written, offset);
        if (length == WalFrames.HeaderBytes)
        {
            _isCommitFrame = WalFrames.IsCommit(written);
        }

        var appends = _joins && offset == _end;
        if (!appends || _length + length > Capacity)
        {
            var flushed = Flush();
            if (flushed != SQLITE_OK)
            {
                return flushed;
            }
        }

        _end = offset + length;
        if (!appends)
        {
            // The WAL restarts, or the transaction overwrites a frame. Write directly, because only a commit frame flushes the buffer, and
            // none may follow.
            return _sqliteMethods->Write(_file, bytes, length, offset);
        }

        Unsafe.CopyBlock(_buffer + _length, bytes, (uint)length);
        _length += length;
        return _isCommitFrame && length != WalFrames.HeaderBytes ? Flush() : SQLITE_OK;
    }

    private int Flush()
    {
        var length = _length;
        _length = 0;
        return length == 0 ? SQLITE_OK : _sqliteMethods->Write(_file, _buffer, length, _end - length);
    }

    private int SyncFile(int flags)
    {
        if (_joins && _directorySynced && SyncData is not null)
        {
            return SyncData((int)_wal.DangerousGetHandle()) == 0 ? SQLITE_OK : SyncFailed;
        }

        // The first sync is left to SQLite, which also syncs the directory. Otherwise a power failure could lose a new file.
        var result = _sqliteMethods->Sync(_file, flags);
        _directorySynced = result == SQLITE_OK;
        return result;
    }

    private static WalWriteBuffer Of(NativeFile* file)
    {
        var replaced = (ReplacedMethods*)file->Methods;
        return (WalWriteBuffer)GCHandle.FromIntPtr(replaced->Buffer).Target!;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(NativeFile* file, byte* bytes, int length, long offset) => Of(file).Add(bytes, length, offset);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(NativeFile* file, byte* bytes, int length, long offset)
    {
        var buffer = Of(file);
        var flushed = buffer.Flush();
        return flushed == SQLITE_OK ? buffer._sqliteMethods->Read(file, bytes, length, offset) : flushed;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Truncate(NativeFile* file, long length)
    {
        var buffer = Of(file);
        var flushed = buffer.Flush();
        return flushed == SQLITE_OK ? buffer._sqliteMethods->Truncate(file, length) : flushed;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sync(NativeFile* file, int flags)
    {
        var buffer = Of(file);
        var flushed = buffer.Flush();
        if (flushed != SQLITE_OK)
        {
            return flushed;
        }

        var started = Stopwatch.GetTimestamp();
        var result = buffer.SyncFile(flags);
        buffer._frames.RecordSync(Stopwatch.GetElapsedTime(started));
        return result;
    }

    private struct ReplacedMethods
    {
        public NativeMethods Methods;
        public nint Buffer;
    }
}
