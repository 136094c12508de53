using Org.BouncyCastle.Utilities.IO;
using RestReplicas.Storage.Files;

namespace RestReplicas.Backups.Encryption;

/// <summary>Writes a large file, and sends each part to the disk (<see cref="WriteBack"/>). Leaves the file open.</summary>
internal sealed class WriteBackStream(FileStream file) : BaseOutputStream
{
    private long _written;

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() => file.Flush();

    public override void WriteByte(byte value) => file.WriteByte(value);

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        file.Write(buffer);
        if (file.Position - _written >= WriteBack.PartBytes)
        {
            file.Flush();
            WriteBack.Range(file.SafeFileHandle, _written, file.Position);
            _written = file.Position;
        }
    }
}
