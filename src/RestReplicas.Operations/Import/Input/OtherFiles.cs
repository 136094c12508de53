using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Input;

/// <summary>Refuses files that cannot be imported. The message says what the file is, and what to do with it.</summary>
internal static class OtherFiles
{
    private const string Unpack = "Unpack it, and import what was in it.";
    private const string Open = "Open it in a spreadsheet, save that as CSV, and import it.";
    private const string Save = "Save its data as CSV or JSON with the program that wrote it, and import that.";
    private const string RecoverOrExport =
        "If 'backup' wrote it, 'recover' restores it. Otherwise, export each table as CSV: sqlite3 -header -csv FILE 'SELECT * FROM …'";

    private static readonly (byte[] Start, string What, string ToDo)[] Known =
    [
        ([0xd0, 0xcf, 0x11, 0xe0], "an old Excel workbook or another Office document", "Save it as CSV or .xlsx, and import that."),
        ([.. "SQLite format 3\0"u8], "an SQLite database", RecoverOrExport),
        ([.. "%PDF"u8], "a PDF document", "Import the table that it was made from."),
        ([.. "PAR1"u8, 0x15], "a Parquet file", Save),
        ([0x28, 0xb5, 0x2f, 0xfd], "compressed by zstd", Unpack),
        ([0xfd, .. "7zXZ"u8], "compressed by xz", Unpack),
        ([.. "BZh91AY"u8], "compressed by bzip2", Unpack),
        ([.. "7z"u8, 0xbc, 0xaf], "a 7z archive", Unpack),
        ([.. "<?xml"u8], "XML", Save),
        ([.. "<!DOCTYPE"u8], "a web page", Open),
        ([.. "<html"u8], "a web page", Open),
        ([.. "<table"u8], "a web page", Open),
    ];

    /// <param name="start">The beginning of the file, or of its text.</param>
    /// <exception cref="UserErrorException">The file has one of the known formats that cannot be imported.</exception>
    public static void Refuse(ReadOnlySpan<byte> start)
    {
        foreach (var (mark, what, toDo) in Known)
        {
            if (start.StartsWith(mark) || Ascii.EqualsIgnoreCase(start[..Math.Min(start.Length, mark.Length)], mark))
            {
                throw new UserErrorException($"it is {what}. {toDo}");
            }
        }
    }

    /// <summary>Refuses binary files: text in any encoding has no control characters except line ends, tabs and the like.</summary>
    public static void RefuseUnlessText(ReadOnlySpan<byte> start)
    {
        if (start.IndexOfAnyInRange((byte)1, (byte)8) >= 0 || start.IndexOfAnyInRange((byte)14, (byte)25) >= 0)
        {
            throw new UserErrorException(
                $"it seems to contain no text. {Save} If it is text after all, name its encoding with --encoding.");
        }
    }
}
