using System.IO.Hashing;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Indexes;

/// <summary>A file for the runs of an <see cref="EntrySorter"/>. The system removes it when it is closed, also after a crash.</summary>
internal sealed class ScratchRuns(string path) : IDisposable
{
    private FileStream? _file;

    /// <summary>
    /// Writes a run, and syncs it, so that the kernel does not write many runs together later. Reports a full disk as SQLite does. Returns
    /// the same chunks, which are read when they are needed.
    /// </summary>
    public IEnumerable<byte[]> Store(List<byte[]> chunks)
    {
        try
        {
            _file ??= PrivateFile.CreateScratch(path);
            var stored = chunks.ConvertAll(Append);
            FileCalls.Sync(_file.SafeFileHandle, path);
            return stored.Select(Read);
        }
        catch (IOException e) when (StorageErrors.IsFull(e))
        {
            throw new SqliteException($"There is not enough disk space for '{path}'.", SQLITE_FULL);
        }
    }

    public void Dispose() => _file?.Dispose();

    private StoredChunk Append(byte[] chunk)
    {
        var stored = new StoredChunk(_file!.Position, chunk.Length, XxHash3.HashToUInt64(chunk));
        _file.Write(chunk);
        return stored;
    }

    private byte[] Read(StoredChunk stored)
    {
        var chunk = new byte[stored.Length];
        _file!.Position = stored.Offset;
        _file.ReadExactly(chunk);
        return XxHash3.HashToUInt64(chunk) == stored.Hash ? chunk : throw new IOException($"The disk has changed the content of '{path}'.");
    }

    private readonly record struct StoredChunk(long Offset, int Length, ulong Hash);
}
