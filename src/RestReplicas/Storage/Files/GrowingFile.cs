using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Files;

/// <summary>A file to which something else appends, and whose new parts go to the disk as it grows (<see cref="WriteBack"/>).</summary>
internal sealed class GrowingFile(string path) : IDisposable
{
    private SafeFileHandle? _file;
    private long _written;

    /// <summary>Sends the new part to the disk, and returns the file's length. The file need not exist yet.</summary>
    public long WriteNewPart()
    {
        var length = new FileInfo(path) is { Exists: true } file ? file.Length : 0;
        if (OperatingSystem.IsLinux() && length - _written >= WriteBack.PartBytes)
        {
            _file ??= File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);

            // Write from the start of the file, because SQLite writes the inner pages of a tree late. Thousands of pages would be left to
            // one sync.
            WriteBack.Range(_file, start: 0, length);
            _written = length;
        }

        return length;
    }

    public void Dispose() => _file?.Dispose();
}
