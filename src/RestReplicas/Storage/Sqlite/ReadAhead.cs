using System.Runtime.CompilerServices;
using RestReplicas.Storage.Checkpoints;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// Reads a database file in chunks where a transaction asks for consecutive pages, upwards or downwards. SQLite makes a system call for
/// each page, and Linux reads ahead only upwards. This class replaces a method of the file, as <see cref="WalWriteBuffer"/> does. A chunk
/// is valid until the transaction ends: meanwhile, checkpoints change only pages that the transaction reads from the WAL.
/// </summary>
internal sealed unsafe class ReadAhead : IDisposable
{
    /// <summary>The largest gap in bytes between pages that count as consecutive. A page of another tree may lie in the gap.</summary>
    private const int MaxGap = 4096;

    private readonly NativeFile* _file;
    private readonly ReplacedMethods* _replaced;

    /// <param name="connection">The connection, which must be closed after this object.</param>
    public ReadAhead(SqliteConnection connection, int chunkBytes = 32 << 10)
    {
        _file = NativeFile.DatabaseOf(connection.Handle!);
        _replaced = (ReplacedMethods*)NativeMemory.AllocZeroed((nuint)sizeof(ReplacedMethods));
        _replaced->Chunk = (byte*)NativeMemory.Alloc((nuint)chunkBytes);
        _replaced->ChunkBytes = chunkBytes;
        _replaced->Original = _file->Methods;
        _replaced->Methods = *_file->Methods;
        _replaced->Methods.Read = &Read;
    }

    /// <summary>Starts reading ahead. The transaction must have read something already, so that its snapshot is fixed.</summary>
    public void Begin()
    {
        _replaced->Loaded = default;
        _file->Methods = &_replaced->Methods;
    }

    public void End() => _file->Methods = _replaced->Original;

    public void Dispose()
    {
        End();
        NativeMemory.Free(_replaced->Chunk);
        NativeMemory.Free(_replaced);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(NativeFile* file, byte* bytes, int length, long offset)
    {
        var self = (ReplacedMethods*)file->Methods;
        var page = new Extent(offset, offset + length);
        if (!self->Loaded.Contains(page) && self->ChunkFor(page) is { Start: >= 0 } chunk)
        {
            // At the ends of the file, or after an error, the page is read by itself.
            self->Loaded = self->Original->Read(file, self->Chunk, (int)chunk.Length, chunk.Start) == SQLITE_OK ? chunk : default;
        }

        if (!self->Loaded.Contains(page))
        {
            self->LastSingle = page;
            return self->Original->Read(file, bytes, length, offset);
        }

        Unsafe.CopyBlock(bytes, self->Chunk + (offset - self->Loaded.Start), (uint)length);
        return SQLITE_OK;
    }

    private readonly record struct Extent(long Start, long End)
    {
        public long Length => End - Start;

        public bool Contains(Extent other) => Start <= other.Start && other.End <= End;

        public bool Follows(Extent other) => other.End > 0 && Start - other.End is >= 0 and <= MaxGap;
    }

    private struct ReplacedMethods
    {
        public NativeMethods Methods;
        public NativeMethods* Original;
        public byte* Chunk;
        public int ChunkBytes;

        /// <summary>The part of the file that is in the chunk.</summary>
        public Extent Loaded;

        /// <summary>The last page that was read by itself.</summary>
        public Extent LastSingle;

        /// <summary>Returns the chunk to read for a page; null if the page does not continue earlier reads.</summary>
        public readonly Extent? ChunkFor(Extent page) => Continue(Loaded, page) ?? Continue(LastSingle, page);

        /// <summary>
        /// Returns the next extent to read if the page continues an earlier read. Each read is twice as long as the one before, so that the
        /// few pages of one document cost little.
        /// </summary>
        private readonly Extent? Continue(Extent earlier, Extent page)
        {
            var length = Math.Min(2 * earlier.Length, ChunkBytes);
            if (page.Follows(earlier))
            {
                return page with { End = page.Start + length };
            }

            return earlier.Follows(page) ? page with { Start = page.End - length } : null;
        }
    }
}
