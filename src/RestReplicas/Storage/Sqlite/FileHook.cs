using System.Runtime.CompilerServices;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// Stands between SQLite and one of its open files, by replacing the file's methods (https://sqlite.org/c3ref/io_methods.html). Methods
/// return SQLite's result codes. An exception becomes an I/O error, because it would end the process in SQLite's frames. The connection
/// must be closed after its hook.
/// </summary>
internal abstract unsafe class FileHook : IDisposable
{
    private readonly NativeFile* _file;
    private readonly NativeMethods* _original;
    private readonly HookedMethods* _hooked;

    protected FileHook(NativeFile* file)
    {
        if (file is null)
        {
            throw new SqliteException("SQLite did not return its open file.", SQLITE_ERROR);
        }

        _file = file;
        _original = file->Methods;
        _hooked = (HookedMethods*)NativeMemory.Alloc((nuint)sizeof(HookedMethods));
        _hooked->Owner = new GCHandle<FileHook>(this);
        _hooked->Methods = *_original;
        _hooked->Methods.Read = &OnRead;
        _hooked->Methods.Write = &OnWrite;
        _hooked->Methods.Truncate = &OnTruncate;
        _hooked->Methods.Sync = &OnSync;
    }

    public virtual void Dispose()
    {
        Detach();
        _hooked->Owner.Dispose();
        NativeMemory.Free(_hooked);
    }

    protected void Attach() => _file->Methods = &_hooked->Methods;

    protected void Detach() => _file->Methods = _original;

    protected virtual int Read(byte* bytes, int length, long offset) => _original->Read(_file, bytes, length, offset);

    protected virtual int Write(byte* bytes, int length, long offset) => _original->Write(_file, bytes, length, offset);

    protected virtual int Truncate(long length) => _original->Truncate(_file, length);

    protected virtual int Sync(int flags) => _original->Sync(_file, flags);

    private static FileHook Of(NativeFile* file) => ((HookedMethods*)file->Methods)->Owner.Target;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnRead(NativeFile* file, byte* bytes, int length, long offset)
    {
        try
        {
            return Of(file).Read(bytes, length, offset);
        }
        catch (Exception)
        {
            return SQLITE_IOERR_READ;
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnWrite(NativeFile* file, byte* bytes, int length, long offset)
    {
        try
        {
            return Of(file).Write(bytes, length, offset);
        }
        catch (Exception)
        {
            return SQLITE_IOERR; // not SQLITE_IOERR_WRITE, which may be taken for an exceeded quota
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnTruncate(NativeFile* file, long length)
    {
        try
        {
            return Of(file).Truncate(length);
        }
        catch (Exception)
        {
            return SQLITE_IOERR_TRUNCATE;
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnSync(NativeFile* file, int flags)
    {
        try
        {
            return Of(file).Sync(flags);
        }
        catch (Exception)
        {
            return SQLITE_IOERR_FSYNC;
        }
    }

    private struct HookedMethods
    {
        public NativeMethods Methods;
        public GCHandle<FileHook> Owner;
    }
}
