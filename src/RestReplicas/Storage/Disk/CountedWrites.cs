using System.Runtime.CompilerServices;

namespace RestReplicas.Storage.Disk;

/// <summary>
/// Counts a connection's writes to the database file, because SQLite reports nothing while a checkpoint runs. It replaces a method of that
/// file, as <see cref="WalWriteBuffer"/> does for the WAL.
/// </summary>
internal sealed unsafe class CountedWrites : IDisposable
{
    private readonly NativeFile* _file;
    private readonly ReplacedMethods* _replaced;

    /// <param name="connection">It must be closed after this object.</param>
    public CountedWrites(SqliteConnection connection, StepCounter steps)
    {
        _file = NativeFile.DatabaseOf(connection.Handle!);
        _replaced = (ReplacedMethods*)NativeMemory.Alloc((nuint)sizeof(ReplacedMethods));
        *_replaced = new() { Methods = *_file->Methods, Original = _file->Methods, Steps = GCHandle.ToIntPtr(GCHandle.Alloc(steps)) };
        _replaced->Methods.Write = &Write;
        _file->Methods = &_replaced->Methods;
    }

    public void Dispose()
    {
        _file->Methods = _replaced->Original;
        GCHandle.FromIntPtr(_replaced->Steps).Free();
        NativeMemory.Free(_replaced);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(NativeFile* file, byte* bytes, int length, long offset)
    {
        var replaced = (ReplacedMethods*)file->Methods;
        ((StepCounter)GCHandle.FromIntPtr(replaced->Steps).Target!).Add();
        return replaced->Original->Write(file, bytes, length, offset);
    }

    private struct ReplacedMethods
    {
        public NativeMethods Methods;
        public NativeMethods* Original;
        public nint Steps;
    }
}
