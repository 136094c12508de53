using System.Runtime.CompilerServices;
using SQLitePCL;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Sqlite;

/// <summary>sqlite3_file: an open file, with SQLite's table of methods (https://sqlite.org/c3ref/io_methods.html).</summary>
internal unsafe struct NativeFile
{
    private const int NormalSync = 2; // SQLITE_SYNC_NORMAL
    private const int LastErrorCode = 4; // SQLITE_FCNTL_LAST_ERRNO
    private const int FilePointer = 7; // SQLITE_FCNTL_FILE_POINTER
    private const int JournalPointer = 28; // SQLITE_FCNTL_JOURNAL_POINTER

    public NativeMethods* Methods;

    public static NativeFile* DatabaseOf(sqlite3 connection) => Find(connection, FilePointer);

    /// <summary>The WAL. For a database without one, the rollback journal, which may be closed.</summary>
    public static NativeFile* WalOf(sqlite3 connection) => Find(connection, JournalPointer);

    /// <summary>The system's error code for the last failed call on this file; 0 if there is none.</summary>
    public static int LastError(NativeFile* file)
    {
        if (file is null || file->Methods is null)
        {
            return 0;
        }

        var error = 0;
        var result = file->Methods->FileControl(file, LastErrorCode, &error);
        return result == SQLITE_OK ? error : 0;
    }

    /// <summary>Syncs a database's file, even a temporary one, and returns SQLite's result. The file need not exist yet.</summary>
    public static int SyncDatabase(sqlite3 connection)
    {
        var file = DatabaseOf(connection);
        return file->Methods is null ? SQLITE_OK : file->Methods->Sync(file, NormalSync);
    }

    private static NativeFile* Find(sqlite3 connection, int operation)
    {
        NativeFile* file;
        var result = FileControl(connection.DangerousGetHandle(), "main", operation, &file);
        return result == SQLITE_OK ? file : null;
    }

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_file_control")]
    private static extern int FileControl(nint database, [MarshalAs(UnmanagedType.LPUTF8Str)] string name, int operation, void* argument);
}

/// <summary>sqlite3_io_methods, version 3.</summary>
internal unsafe struct NativeMethods
{
    public int Version;
    public nint Close;
    public delegate* unmanaged[Cdecl]<NativeFile*, byte*, int, long, int> Read;
    public delegate* unmanaged[Cdecl]<NativeFile*, byte*, int, long, int> Write;
    public delegate* unmanaged[Cdecl]<NativeFile*, long, int> Truncate;
    public delegate* unmanaged[Cdecl]<NativeFile*, int, int> Sync;
    public nint FileSize;
    public nint Lock;
    public nint Unlock;
    public nint CheckReservedLock;
    public delegate* unmanaged[Cdecl]<NativeFile*, int, void*, int> FileControl;
    public Others Rest;

    /// <summary>The methods from xSectorSize to xUnfetch.</summary>
    [InlineArray(8)]
    public struct Others
    {
        private nint _first;
    }
}
