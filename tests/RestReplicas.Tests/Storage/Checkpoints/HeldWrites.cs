using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Checkpoints;

/// <summary>A connection's writes to the database file hang until this object is disposed. The file must have a table of its own.</summary>
internal sealed unsafe class HeldWrites : IDisposable
{
    private static readonly ConcurrentDictionary<nint, HeldWrites> ByFile = new();

    private readonly TaskCompletionSource _released = new();
    private readonly NativeFile* _file;
    private readonly delegate* unmanaged[Cdecl]<NativeFile*, byte*, int, long, int> _write;

    public HeldWrites(SqliteConnection connection)
    {
        _file = NativeFile.DatabaseOf(connection.Handle!);
        _write = _file->Methods->Write;
        ByFile[(nint)_file] = this;
        _file->Methods->Write = &Write;
    }

    public void Dispose() => _released.SetResult();

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(NativeFile* file, byte* bytes, int length, long offset)
    {
        var held = ByFile[(nint)file];
        held._released.Task.Wait();
        return held._write(file, bytes, length, offset);
    }
}
