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

        if (file.Start(4) is [0xd0, 0xcf, 0x11, 0xe0])
        {
            throw new UserErrorException(
                "it is an old Excel workbook, or has a password. Open it in a spreadsheet, save it as .xlsx without a password or as CSV, "
                + "and import that.");
        }

        TextEncoding.Convert(file, options.Encoding);
        var start = file.Start(SampleBytes).AsSpan().TrimStart(Blank);
        if (start.IsEmpty)
        {
            throw new UserErrorException("it is empty.");
        }

        var extension = Path.GetExtension(file.Name).ToLowerInvariant();
        var hasLines = LineExtensions.Contains(extension);
        var isJson = hasLines || extension == ".json" || start[0] is (byte)'{' or (byte)'[' or (byte)'/';
        if (TableExtensions.Contains(extension) || !isJson)
        {
            return new TableSource(file, options with { Separator = options.Separator ?? SeparatorOfExport(start) });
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

    /// <summary>The rows of an export may mislead the detection: ids may contain '|', and long numbers begin with a tab.</summary>
    private static char? SeparatorOfExport(ReadOnlySpan<byte> start) => start switch
    {
        [(byte)'_', (byte)'i', (byte)'d', (byte)',' or (byte)'\r' or (byte)'\n', ..] => ',',
        [(byte)'_', (byte)'i', (byte)'d', (byte)';', ..] => ';',
        _ => null,
    };
}
