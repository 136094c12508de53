using Microsoft.Win32.SafeHandles;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Makes a checkpoint wait for the disk after each small part of its pages, and counts its operations. SQLite copies pages in the order
/// of their numbers.
/// </summary>
internal sealed unsafe class PacedWrites : FileHook
{
    /// <summary>The number of operations in a part, for which a sync of the WAL may wait: 10 ms on a cloud's standard disk.</summary>
    private const double PartOperations = 32;

    private const long PrefetchBytes = 64 << 10;

    private readonly SafeFileHandle _handle;
    private readonly string _path;
    private readonly IoBrake _brake;
    private double _done;
    private double _partOperations;
    private long _partStart;
    private long _end = long.MaxValue;

    /// <summary>The last prefetched part of the file, in units of <see cref="PrefetchBytes"/>.</summary>
    private long _prefetched = -1;

    /// <param name="handle">Another handle of the connection's database file.</param>
    public PacedWrites(SqliteConnection connection, SafeFileHandle handle, IoBrake brake)
        : base(NativeFile.DatabaseOf(connection.Handle!))
    {
        _brake = brake;
        _handle = handle;
        _path = connection.DataSource;
        Attach();
    }

    /// <summary>The operations so far, as <see cref="IoCost"/> counts them. Can be read from any thread.</summary>
    public double Operations => Volatile.Read(ref _done);

    /// <summary>Waits for the pages that have not been sent to the disk yet. Throws <see cref="FileWriteException"/>.</summary>
    public void EndPart()
    {
        if (_partOperations > 0)
        {
            _partOperations = 0;
            FileCalls.WriteBack(_handle, _path, _partStart, _end);
        }
    }

    protected override int Write(byte* bytes, int length, long offset)
    {
        Add(offset, length);
        return base.Write(bytes, length, offset);
    }

    /// <summary>Adds a write to the current part. Parts consist of whole blocks, so that no block is written twice.</summary>
    private void Add(long offset, int length)
    {
        var start = offset / IoCost.BlockBytes * IoCost.BlockBytes;
        var end = start + Math.Max(length, IoCost.BlockBytes);
        if (end == _end && _partOperations > 0)
        {
            return;
        }

        if (_partOperations >= PartOperations)
        {
            EndPart();
            _brake.Pause();
        }
        else if (start < _end)
        {
            EndPart();
        }

        Prefetch(start);
        var operations = (start == _end ? 0 : 1) + ((end - start) / IoCost.BytesPerOperation);
        _partStart = _partOperations > 0 ? _partStart : start;
        _partOperations += operations;
        _end = end;
        Volatile.Write(ref _done, _done + operations);
    }

    /// <summary>
    /// Reads adjacent blocks in one operation. A page is half a block, so the kernel reads each uncached block before it changes it.
    /// </summary>
    private void Prefetch(long start)
    {
        if (start == _end && start / PrefetchBytes != _prefetched)
        {
            _prefetched = start / PrefetchBytes;
            DiskBlocks.Prefetch(_handle, start, PrefetchBytes - (start % PrefetchBytes));
        }
    }
}
