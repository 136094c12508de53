using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>
/// Stands between a connection and its files, and lets their reads or writes fail. The connection loses its cache of pages, so that each
/// step of a transaction reads and writes the files.
/// </summary>
internal sealed unsafe class FailingFiles : IDisposable
{
    private const int ReadFailed = SQLITE_IOERR | (1 << 8);

    private readonly NativeFile*[] _files;
    private readonly GCHandle _handle;
    private readonly Func<bool> _readFails;
    private readonly Func<bool> _writeFails;

    /// <param name="readFails">Called before each read. It must not throw.</param>
    /// <param name="writeFails">Called before each write, and returns whether the disk is full. It must not throw.</param>
    public FailingFiles(SqliteConnection connection, Func<bool> readFails, Func<bool> writeFails)
    {
        _readFails = readFails;
        _writeFails = writeFails;
        connection.Run("PRAGMA cache_size = 1");
        connection.Run("PRAGMA shrink_memory");
        _handle = GCHandle.Alloc(this);
        _files = [NativeFile.DatabaseOf(connection.Handle!), NativeFile.WalOf(connection.Handle!)];
        foreach (var file in _files)
        {
            var replaced = (ReplacedMethods*)NativeMemory.Alloc((nuint)sizeof(ReplacedMethods));
            *replaced = new() { Methods = *file->Methods, Original = file->Methods, Owner = GCHandle.ToIntPtr(_handle) };
            replaced->OfBuffer = file == _files[1] ? *(nint*)(file->Methods + 1) : 0;
            replaced->Methods.Read = &Read;
            replaced->Methods.Write = &Write;
            file->Methods = &replaced->Methods;
        }
    }

    public void Dispose()
    {
        foreach (var file in _files)
        {
            var replaced = (ReplacedMethods*)file->Methods;
            file->Methods = replaced->Original;
            NativeMemory.Free(replaced);
        }

        _handle.Free();
    }

    private static FailingFiles OwnerOf(NativeFile* file) =>
        (FailingFiles)GCHandle.FromIntPtr(((ReplacedMethods*)file->Methods)->Owner).Target!;

    private static NativeMethods* OriginalOf(NativeFile* file) => ((ReplacedMethods*)file->Methods)->Original;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(NativeFile* file, byte* bytes, int length, long offset) =>
        OwnerOf(file)._readFails() ? ReadFailed : OriginalOf(file)->Read(file, bytes, length, offset);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(NativeFile* file, byte* bytes, int length, long offset) =>
        OwnerOf(file)._writeFails() ? SQLITE_FULL : OriginalOf(file)->Write(file, bytes, length, offset);

    private struct ReplacedMethods
    {
        public NativeMethods Methods;

        /// <summary>A <see cref="FileHook"/> looks for its handle right behind the methods.</summary>
        public nint OfBuffer;
        public NativeMethods* Original;
        public nint Owner;
    }
}
