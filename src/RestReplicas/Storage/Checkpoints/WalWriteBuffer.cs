using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Combines the writes of a transaction to the WAL. SQLite writes the header and the page of each frame separately: some eighty writes for
/// thirty documents, which take longer than the sync. This class buffers appended data until the frame that commits. Other connections do
/// not read these frames before the commit. When the writer itself reads from the WAL, the buffer is written first. On Linux it also syncs
/// with fdatasync instead of fsync, so that journaling file systems need not commit the file's timestamps. <see cref="WalFrames"/> sees
/// each of SQLite's writes.
/// </summary>
internal sealed unsafe class WalWriteBuffer : FileHook
{
    /// <summary>
    /// Size in bytes: room for a page of at most 64 KiB, but less than 2^17, because SQLite cuts the length of a write to 17 bits.
    /// </summary>
    private const int Capacity = (1 << 17) - 1;

    /// <summary>Nothing is padded after more bytes since the last sync. Too few such syncs would fit into the padding.</summary>
    private const int MaxPaddedBytes = Capacity / 4;

    private const int SyncFailed = SQLITE_IOERR | (4 << 8); // SQLITE_IOERR_FSYNC

    private static readonly byte[] Padding = new byte[Capacity];

    private readonly WalFrames _frames;
    private readonly bool _joins;
    private readonly FileStream _walStream;
    private readonly SafeFileHandle _wal;
    private readonly byte* _buffer;
    private int _length;
    private long _end;

    /// <summary>The file's length when it was last measured. It saves a system call for each commit.</summary>
    private long _knownFileLength;
    private bool _isCommitFrame;
    private bool _directorySynced;

    /// <param name="writer">A connection with an open WAL.</param>
    /// <param name="joins">False to leave all writes and syncs to SQLite.</param>
    public WalWriteBuffer(SqliteConnection writer, WalFrames frames, bool joins)
        : base(NativeFile.WalOf(writer.Handle!))
    {
        _frames = frames;
        _joins = joins;
        var database = sqlite3_db_filename(writer.Handle, "main").utf8_to_string();
        _walStream = SqliteFiles.Open(database + "-wal", FileAccess.Write);
        _wal = _walStream.SafeFileHandle;
        _buffer = (byte*)NativeMemory.Alloc(Capacity);
        Attach();
    }

    public override void Dispose()
    {
        base.Dispose();
        NativeMemory.Free(_buffer);
        _walStream.Dispose();
    }

    protected override int Read(byte* bytes, int length, long offset)
    {
        var flushed = Flush();
        return flushed == SQLITE_OK ? base.Read(bytes, length, offset) : flushed;
    }

    protected override int Truncate(long length)
    {
        _knownFileLength = 0;
        var flushed = Flush();
        return flushed == SQLITE_OK ? base.Truncate(length) : flushed;
    }

    protected override int Sync(int flags)
    {
        var flushed = Flush();
        if (flushed != SQLITE_OK)
        {
            return flushed;
        }

        var started = Stopwatch.GetTimestamp();
        var result = SyncFile(flags);
        _frames.RecordSync(Stopwatch.GetElapsedTime(started));
        return result;
    }

    protected override int Write(byte* bytes, int length, long offset)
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
            return base.Write(bytes, length, offset);
        }

        Unsafe.CopyBlock(_buffer + _length, bytes, (uint)length);
        _length += length;
        return _isCommitFrame && length != WalFrames.HeaderBytes ? FlushCommit() : SQLITE_OK;
    }

    private int FlushCommit()
    {
        var flushed = Flush();
        if (flushed == SQLITE_OK && _end > _knownFileLength && _frames.UnsyncedBytes <= MaxPaddedBytes)
        {
            PadFile();
        }

        return flushed;
    }

    /// <summary>
    /// Appends zeros if the commit ends the file. The next commits overwrite them, so their syncs need not save a new length and new
    /// blocks. SQLite's recovery ends at the zeros, as at any invalid frame.
    /// </summary>
    private void PadFile()
    {
        _knownFileLength = RandomAccess.GetLength(_wal);
        if (_knownFileLength == _end)
        {
            fixed (byte* zeros = Padding)
            {
                _ = base.Write(zeros, Padding.Length, _end); // the commit is valid without them, also on a full disk
            }
        }
    }

    private int Flush()
    {
        var length = _length;
        _length = 0;
        return length == 0 ? SQLITE_OK : base.Write(_buffer, length, _end - length);
    }

    private int SyncFile(int flags)
    {
        if (_joins && _directorySynced && FileCalls.CanSyncData)
        {
            return FileCalls.TrySyncData(_wal) ? SQLITE_OK : SyncFailed;
        }

        // The first sync is left to SQLite, which also syncs the directory. Otherwise a power failure could lose a new file.
        var result = base.Sync(flags);
        _directorySynced = result == SQLITE_OK;
        return result;
    }
}
