using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Input;

/// <summary>Converts a text file to UTF-8. Its encoding is that of its byte order mark, or else the stated one, or else UTF-8.</summary>
internal static class TextEncoding
{
    private const int BufferSize = 64 * 1024;

    /// <summary>Stands for invalid bytes while their line is searched.</summary>
    private const char Invalid = '\uffff';

    private const string Advice =
        "Name its encoding, such as --encoding windows-1252 for a file of Excel in Western Europe or America, utf-16 or utf-16be.\n"
        + "Import reads CSV, JSON and .xlsx, also with gzip. Save any other file as CSV first.";

    static TextEncoding() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <param name="stated">The value of <c>--encoding</c>; null without it.</param>
    /// <exception cref="UserErrorException">The file is no text in that encoding.</exception>
    public static void Convert(InputFile file, string? stated)
    {
        var encoding = Choose(file, stated is null ? Encoding.UTF8 : Find(stated));
        try
        {
            using var text = Open(file, encoding, DecoderFallback.ExceptionFallback);
            if (encoding is UTF8Encoding)
            {
                Copy(text, Stream.Null);
            }
            else
            {
                file.Replace(copy => Copy(text, copy));
            }
        }
        catch (DecoderFallbackException)
        {
            throw new UserErrorException($"line {FindInvalidLine(file, encoding)} has bytes that are not {encoding.WebName}. {Advice}");
        }

        if (file.Start(BufferSize).TakeWhile(each => each != '\n').Contains((byte)0))
        {
            throw new UserErrorException($"line 1 has a NUL, so it is not text in {encoding.WebName}. {Advice}");
        }

        file.Encoding = encoding.WebName;
    }

    private static Encoding Choose(InputFile file, Encoding withoutMark)
    {
        using var text = new StreamReader(file.OpenWhole(), withoutMark, detectEncodingFromByteOrderMarks: true);
        text.Peek();
        return text.CurrentEncoding;
    }

    private static Encoding Find(string name)
    {
        try
        {
            return Encoding.GetEncoding(name);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new UserErrorException(
                $"--encoding does not know '{name}'. It takes names like utf-8, utf-16, windows-1252, shift_jis or gb18030.");
        }
    }

    /// <summary>The encodings that a reader detects on its own never refuse a byte, so this reader gets its encoding.</summary>
    private static StreamReader Open(InputFile file, Encoding encoding, DecoderFallback fallback) => new(
        file.OpenWhole(),
        Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ReplacementFallback, fallback),
        detectEncodingFromByteOrderMarks: false,
        BufferSize);

    private static void Copy(StreamReader text, Stream copy)
    {
        using var utf8 = new StreamWriter(copy, bufferSize: BufferSize, leaveOpen: true);
        var buffer = new char[BufferSize];
        while (text.Read(buffer) is > 0 and var length)
        {
            utf8.Write(buffer, 0, length);
        }
    }

    private static long FindInvalidLine(InputFile file, Encoding encoding)
    {
        using var text = Open(file, encoding, new DecoderReplacementFallback($"{Invalid}"));
        var line = 1L;
        while (text.Read() is not (-1 or Invalid) and var character)
        {
            line += character == '\n' || (character == '\r' && text.Peek() != '\n') ? 1 : 0;
        }

        return line;
    }
}
