using System.Runtime.CompilerServices;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Disk;

/// <summary>
/// Reads a database file in chunks where a transaction asks for consecutive pages. SQLite makes a system call for each page. This class
/// replaces a method of the file, as <see cref="WalWriteBuffer"/> does. A chunk is valid until the transaction ends: checkpoints change
/// only such pages meanwhile as that transaction reads from the WAL.
/// </summary>
internal sealed unsafe class ReadAhead : IDisposable
{
    private const int ChunkBytes = 32 << 10;

    private readonly NativeFile* _file;
    private readonly ReplacedMethods* _replaced;

    /// <param name="connection">It must be closed after this object.</param>
    public ReadAhead(SqliteConnection connection)
    {
        _file = NativeFile.DatabaseOf(connection.Handle!);
        _replaced = (ReplacedMethods*)NativeMemory.AllocZeroed((nuint)sizeof(ReplacedMethods));
        _replaced->Original = _file->Methods;
        _replaced->Methods = *_file->Methods;
        _replaced->Methods.Read = &Read;
    }

    /// <summary>The transaction must have read something already, so that its snapshot is fixed.</summary>
    public void Begin()
    {
        _replaced->ChunkEnd = 0;
        _file->Methods = &_replaced->Methods;
    }

    public void End() => _file->Methods = _replaced->Original;

    public void Dispose()
    {
        End();
        NativeMemory.Free(_replaced);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(NativeFile* file, byte* bytes, int length, long offset)
    {
        var self = (ReplacedMethods*)file->Methods;
        if (!self->Has(offset, length) && (Follows(offset, self->ChunkEnd) || Follows(offset, self->PageEnd)))
        {
            // At the end of the file, or after an error, the page is read by itself.
            self->ChunkEnd = self->Original->Read(file, self->Chunk, ChunkBytes, offset) == SQLITE_OK ? offset + ChunkBytes : 0;
        }

        if (!self->Has(offset, length))
        {
            self->PageEnd = offset + length;
            return self->Original->Read(file, bytes, length, offset);
        }

        Unsafe.CopyBlock(bytes, self->Chunk + offset - (self->ChunkEnd - ChunkBytes), (uint)length);
        return SQLITE_OK;
    }

    /// <summary>A page of another tree may lie in between.</summary>
    private static bool Follows(long offset, long end) => offset - end is >= 0 and <= 2048;

    private struct ReplacedMethods
    {
        public NativeMethods Methods;
        public NativeMethods* Original;

        /// <summary>The end of the last page that was read by itself.</summary>
        public long PageEnd;

        /// <summary>The offset at which the chunk ends in the file; 0 if there is no chunk.</summary>
        public long ChunkEnd;
        public fixed byte Chunk[ChunkBytes];

        public readonly bool Has(long offset, int length) => offset >= ChunkEnd - ChunkBytes && offset + length <= ChunkEnd;
    }
}
