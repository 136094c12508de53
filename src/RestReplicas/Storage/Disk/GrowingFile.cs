using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Disk;

/// <summary>A file to which something else appends, and whose new parts go to the disk as it grows (<see cref="WriteBack"/>).</summary>
internal sealed class GrowingFile(string path) : IDisposable
{
    private const long MinPartBytes = 1 << 20;

    private SafeFileHandle? _file;
    private long _written;

    /// <summary>The file need not exist yet.</summary>
    public void WriteNewPart()
    {
        if (OperatingSystem.IsLinux() && new FileInfo(path) is { Exists: true, Length: var length } && length - _written >= MinPartBytes)
        {
            _file ??= File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            WriteBack.Range(_file, _written, length);
            _written = length;
        }
    }

    public void Dispose() => _file?.Dispose();
}
