using System.IO.Compression;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Input;

/// <summary>
/// A file to import, which is read several times. If that is not possible, or if the file is compressed, in another encoding or a workbook,
/// a temporary file replaces it, so that the rest of the import reads only UTF-8.
/// </summary>
/// <param name="path"><c>-</c> is standard input.</param>
internal sealed class InputFile(string path) : IDisposable
{
    private string? _copy;

    /// <summary>Makes truncated compressed files fail; otherwise they would seem complete.</summary>
    static InputFile() => AppContext.SetSwitch("System.IO.Compression.UseStrictValidation", true);

    /// <summary>The name that the user knows.</summary>
    public string Name { get; private set; } = path == "-" ? "stdin" : Path.GetFileName(path);

    /// <summary>The file's encoding, by the name that --encoding takes; null for a workbook.</summary>
    public string? Encoding { get; set; }

    public long Length => new FileInfo(_copy ?? path).Length;

    /// <summary>Makes sure that the file can be read several times, and decompresses it.</summary>
    public void Prepare()
    {
        using (var input = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path))
        {
            if (path == "-" || !input.CanSeek)
            {
                Replace(input.CopyTo);
            }
        }

        if (Start(2) is [0x1f, 0x8b])
        {
            using var unpacked = new GZipStream(Open(), CompressionMode.Decompress);
            Replace(unpacked.CopyTo);
            Name = Name.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? Name[..^3] : Name;
        }
    }

    public FileStream OpenWhole() =>
        new(_copy ?? path, new FileStreamOptions { BufferSize = 0, Share = FileShare.ReadWrite | FileShare.Delete });

    /// <summary>Opens the file after the byte-order mark of UTF-8, if it has one.</summary>
    public FileStream Open()
    {
        var stream = OpenWhole();
        var start = new byte[System.Text.Encoding.UTF8.Preamble.Length];
        stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        stream.Position = System.Text.Encoding.UTF8.Preamble.SequenceEqual(start) ? start.Length : 0;
        return stream;
    }

    /// <summary>Replaces the content with that of a temporary file.</summary>
    public void Replace(Action<Stream> write)
    {
        var name = Path.Combine(Path.GetTempPath(), $"restreplicas-{Path.GetRandomFileName()}");
        string? unused = null;
        try
        {
            using var copy = PrivateFile.Create(name);
            unused = name;
            write(copy);
            copy.Flush();
            unused = _copy;
            _copy = name;
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException && error.Message.Contains(name, StringComparison.Ordinal))
        {
            throw new UserErrorException(
                $"it cannot be copied to a temporary file: {error.Message.TrimEnd('.')}. Set TMPDIR to another folder.");
        }
        finally
        {
            Delete(unused);
        }
    }

    /// <summary>Returns the first bytes, including a byte-order mark, or all if there are fewer.</summary>
    public byte[] Start(int count)
    {
        using var stream = OpenWhole();
        var start = new byte[count];
        return start[..stream.ReadAtLeast(start, count, throwOnEndOfStream: false)];
    }

    public void Dispose() => Delete(_copy);

    private static void Delete(string? copy)
    {
        if (copy is not null)
        {
            File.Delete(copy);
        }
    }
}
