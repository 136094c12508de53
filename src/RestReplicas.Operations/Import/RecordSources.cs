using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Json;
using RestReplicas.Operations.Import.Tables;

namespace RestReplicas.Operations.Import;

/// <summary>Detects the format of a file.</summary>
internal static class RecordSources
{
    private const int SampleBytes = 256 * 1024;
    private static readonly string[] TableExtensions = [".csv", ".tsv", ".tab"];
    private static readonly string[] LineExtensions = [".ndjson", ".jsonl"];
    private static readonly byte[] Blank = [.. " \t\r\n"u8, .. System.Text.Encoding.UTF8.Preamble];

    /// <exception cref="UserErrorException">The file cannot be read, or only with an option that the message names.</exception>
    public static IRecordSource Recognise(InputFile file, InputOptions options)
    {
        try
        {
            // Step 2 of "The life of an import" (docs/contribute/client-and-tool-internals.md): make the file UTF-8, and detect its format.
            file.Prepare();
            return Choose(file, options);
        }
        catch (UserErrorException error)
        {
            throw new UserErrorException($"{file.Name}: {error.Message}\nNothing was written.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UserErrorException($"{file.Name} cannot be read: {error.Message}");
        }
    }

    private static IRecordSource Choose(InputFile file, InputOptions options)
    {
        if (file.Start(4) is [(byte)'P', (byte)'K', 3, 4])
        {
            Sheet? sheet = null;
            file.Replace(table => sheet = Workbook.WriteTable(file, options.Sheet, table));
            return new TableSource(file, options with { Separator = ',' }, sheet);
        }

        if (HasPassword(file))
        {
            throw new UserErrorException(
                "it has a password. Open it in a spreadsheet, save it without the password or as CSV, and import that.");
        }

        TextEncoding.Convert(file, options.Encoding);
        var start = file.Start(SampleBytes).AsSpan().TrimStart(Blank);
        if (start.IsEmpty)
        {
            throw new UserErrorException("it is empty.");
        }

        OtherFiles.Refuse(start); // again, now without a byte-order mark and in UTF-8

        var extension = Path.GetExtension(file.Name).ToLowerInvariant();
        var hasLines = LineExtensions.Contains(extension);
        var isJson = hasLines || extension == ".json" || start[0] is (byte)'{' or (byte)'[' or (byte)'/';
        if (TableExtensions.Contains(extension) || !isJson)
        {
            // An export without fields has no separator to detect, and its ids may contain '|'.
            var hasOnlyIds = start.StartsWith("_id\r\n"u8) || start.StartsWith("_id\n"u8);
            return new TableSource(file, hasOnlyIds ? options with { Separator = options.Separator ?? ',' } : options);
        }

        hasLines = start[0] != '[' && (hasLines || IsFirstOfSeveralLinesJson(start));
        return hasLines ? new LineSource(file, options) : new WholeSource(file, options);
    }

    /// <summary>Whether the first line is JSON, and is not the last line. Then the file has one object a line.</summary>
    private static bool IsFirstOfSeveralLinesJson(ReadOnlySpan<byte> start)
    {
        var end = start.IndexOfAny((byte)'\n', (byte)'\r');
        return end > 0 && !start[end..].Trim(Blank).IsEmpty && ExportedCell.IsJson(start[..end]);
    }

    private static bool HasPassword(InputFile file)
    {
        if (file.Start(4) is not [0xd0, 0xcf, 0x11, 0xe0])
        {
            return false;
        }

        // A workbook with a password is an Office document with this entry in its directory, which may be at the end of the file.
        var entry = System.Text.Encoding.Unicode.GetBytes("EncryptedPackage");
        var content = file.Start((int)Math.Min(file.Length, 1 << 28));
        return content.AsSpan().IndexOf(entry) >= 0;
    }
}
