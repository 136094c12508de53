using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Input;

/// <summary>Converts text files from other encodings to UTF-8.</summary>
internal static class TextEncoding
{
    private const int SampleBytes = 64 * 1024;

    /// <summary>Encodings with a byte order mark. UTF-32 is before UTF-16, because its mark begins with that of UTF-16.</summary>
    private static readonly Encoding[] Marked = [Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode];

    static TextEncoding() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <param name="stated">The encoding that the user has named; null to detect it.</param>
    /// <exception cref="UserErrorException">The file is not text, or its code page cannot be detected.</exception>
    public static void Convert(InputFile file, string? stated)
    {
        var sample = file.Start(SampleBytes);
        OtherFiles.Refuse(sample);
        var encoding = Array.Find(Marked, e => sample.AsSpan().StartsWith(e.Preamble));
        encoding ??= stated is null ? WithoutMark(sample) : Find(stated);
        if (encoding is null && !IsUtf8(file))
        {
            OtherFiles.RefuseUnlessText(sample);
            encoding = CodePages.Recognise(file);
        }

        if (encoding is not (null or UTF8Encoding))
        {
            file.Replace(copy =>
            {
                using var text = Encoding.CreateTranscodingStream(file.Open(), encoding, Encoding.UTF8);
                text.CopyTo(copy);
            });
        }

        file.Encoding = (encoding ?? Encoding.UTF8).WebName;
    }

    private static Encoding Find(string name)
    {
        try
        {
            return Encoding.GetEncoding(name);
        }
        catch (ArgumentException)
        {
            throw new UserErrorException(
                $"--encoding does not know '{name}'. It takes names like utf-8, utf-16, windows-1252, shift_jis or gb18030.");
        }
    }

    /// <summary>Detects UTF-16 without a byte order mark: many pairs of bytes have a zero, always on the same side.</summary>
    private static Encoding? WithoutMark(byte[] sample)
    {
        int[] zeros = [.. Enumerable.Range(0, 2).Select(side => sample.Where((b, i) => b == 0 && i % 2 == side).Count())];
        if (zeros.Min() > 0 || zeros.Max() <= sample.Length / 5)
        {
            return null;
        }

        return zeros[0] == 0 ? Encoding.Unicode : Encoding.BigEndianUnicode;
    }

    /// <summary>Whether a file is UTF-8. A few invalid characters are tolerated, because only their lines are rejected.</summary>
    private static bool IsUtf8(InputFile file)
    {
        const char invalid = '\uffff'; // occurs in no text
        var utf8 = Encoding.GetEncoding("utf-8", EncoderFallback.ReplacementFallback, new DecoderReplacementFallback($"{invalid}"));
        using var text = new StreamReader(file.Open(), utf8, detectEncodingFromByteOrderMarks: false, SampleBytes);
        var others = 0L;
        var faults = 0L;
        var buffer = new char[SampleBytes];
        while (text.Read(buffer) is > 0 and var length)
        {
            var block = buffer.AsSpan(0, length);
            if (Ascii.IsValid(block))
            {
                continue;
            }

            foreach (var c in block)
            {
                others += c is > '\u007f' and not invalid ? 1 : 0;
                faults += c == invalid ? 1 : 0;
            }
        }

        return faults == 0 || faults < others;
    }
}
