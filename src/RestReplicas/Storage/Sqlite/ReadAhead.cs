using System.Runtime.CompilerServices;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// Reads a database file in chunks where a transaction asks for consecutive pages, upwards or downwards. SQLite makes a system call for
/// each page, and Linux reads ahead only upwards. A chunk is valid until the transaction ends: meanwhile, checkpoints change only pages
/// that the transaction reads from the WAL.
/// </summary>
internal sealed unsafe class ReadAhead(SqliteConnection connection, int chunkBytes = 32 << 10)
    : FileHook(NativeFile.DatabaseOf(connection.Handle!))
{
    /// <summary>The largest gap in bytes between pages that count as consecutive. A page of another tree may lie in the gap.</summary>
    private const int MaxGap = 4096;

    /// <summary>
    /// The size of a long scan's reads from the disk. A table's pages lie in short runs, in both directions, with the pages of its indexes
    /// between them. One aligned block has them all, and takes a cloud's disk as long as three single pages.
    /// </summary>
    private const int BlockBytes = 128 << 10;

    /// <summary>The blocks that follow a read from the disk. A disk with a limit on its operations serves a few quickly.</summary>
    private const int BlocksAfterWait = 32;

    private readonly byte* _chunk = (byte*)NativeMemory.Alloc((nuint)Math.Max(chunkBytes, BlockBytes));
    private readonly int _chunkBytes = chunkBytes;

    /// <summary>The part of the file that is in the chunk.</summary>
    private Extent _loaded;

    /// <summary>The last page that was read by itself.</summary>
    private Extent _lastSingle;

    /// <summary>Whether the transaction has read so many consecutive pages that they filled the largest chunk.</summary>
    private bool _isScanning;

    private int _blocksLeft;

    /// <summary>A read that takes longer has gone to the disk. Blocks would only slow down reads from the page cache.</summary>
    public TimeSpan DiskTime { get; init; } = TimeSpan.FromMicroseconds(150);

    /// <summary>Starts reading ahead. The transaction must have read something already, so that its snapshot is fixed.</summary>
    public void Begin()
    {
        _loaded = default;
        _isScanning = false;
        Attach();
    }

    public void End() => Detach();

    public override void Dispose()
    {
        base.Dispose();
        NativeMemory.Free(_chunk);
    }

    protected override int Read(byte* bytes, int length, long offset)
    {
        var page = new Extent(offset, offset + length);
        if (!_loaded.Contains(page) && ChooseChunk(page) is { Start: >= 0 } chunk)
        {
            // At the ends of the file, or after an error, the page is read by itself.
            _loaded = ReadFile(_chunk, (int)chunk.Length, chunk.Start) == SQLITE_OK ? chunk : default;
        }

        if (!_loaded.Contains(page))
        {
            _lastSingle = page;
            return ReadFile(bytes, length, offset);
        }

        Unsafe.CopyBlock(bytes, _chunk + (offset - _loaded.Start), (uint)length);
        return SQLITE_OK;
    }

    private int ReadFile(byte* bytes, int length, long offset)
    {
        var start = Stopwatch.GetTimestamp();
        var result = base.Read(bytes, length, offset);
        if (Stopwatch.GetElapsedTime(start) > DiskTime)
        {
            _blocksLeft = BlocksAfterWait;
        }

        return result;
    }

    /// <summary>Returns the chunk to read for a page; null if the page does not continue earlier reads.</summary>
    private Extent? ChooseChunk(Extent page)
    {
        var continued = Continue(_loaded, page) ?? Continue(_lastSingle, page);
        _isScanning |= continued?.Length == _chunkBytes;
        if (continued is null || !_isScanning || _blocksLeft == 0)
        {
            return continued;
        }

        _blocksLeft--;
        var start = page.Start - (page.Start % BlockBytes);
        return new(start, start + BlockBytes);
    }

    /// <summary>
    /// Returns the next extent to read if the page continues an earlier read. Each read is twice as long as the one before, so that the
    /// few pages of one document cost little.
    /// </summary>
    private Extent? Continue(Extent earlier, Extent page)
    {
        var length = Math.Min(2 * earlier.Length, _chunkBytes);
        if (page.Follows(earlier))
        {
            return page with { End = page.Start + length };
        }

        return earlier.Follows(page) ? page with { Start = page.End - length } : null;
    }

    private readonly record struct Extent(long Start, long End)
    {
        public long Length => End - Start;

        public bool Contains(Extent other) => Start <= other.Start && other.End <= End;

        public bool Follows(Extent other) => other.End > 0 && Start - other.End is >= 0 and <= MaxGap;
    }
}
