using CsvHelper;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Reads the rows of a table of separated values.</summary>
internal sealed class TableRows : IDisposable
{
    private const int MaxRowBytes = 64 * 1024 * 1024;
    private static readonly byte[] Blank = [.. " \t\r\n\0"u8];

    /// <summary>
    /// The highest mark. A cell of a workbook begins with a mark if its kind is known: one byte, 1 + its <see cref="ColumnKind"/>.
    /// </summary>
    private const byte LastMark = 1 + (byte)ColumnKind.Date;

    private readonly CsvReader _rows;
    private CsvMalformedReason? _fault;

    /// <param name="separator">Null to detect it.</param>
    public TableRows(InputFile file, char? separator)
    {
        IsSheet = file.Encoding is null;
        var options = new CsvReaderOptions
        {
            HasHeader = false,
            Separator = separator,
            TrackLineNumbers = true,
            TrimWhitespace = separator != '\t',
            MaxRecordSize = MaxRowBytes,
            OnMalformedRecord = NoteFault,
        };
        _rows = CsvReader.Create(file.Open(), options);
    }

    /// <summary>Whether the table comes from a workbook.</summary>
    public bool IsSheet { get; }

    public char Separator => _rows.Separator;

    public long Line => IsSheet ? _rows.RowNumber : _rows.LineNumber;

    public int Count => _rows.FieldCount;

    public ReadOnlySpan<byte> Raw => _rows.RawRecord;

    /// <summary>Why the row cannot be read; null if it can.</summary>
    public string? Fault => (_fault, Raw.Count((byte)'\n')) switch
    {
        (null, _) => null,
        (CsvMalformedReason.TextAfterClosingQuote, 0) => "there is text after a closing quote. Inside quotes, write a quote twice",
        (_, 0) => "a quote is opened and not closed",
        (_, var breaks) => $"a quote is not closed at the end of a cell, so the lines up to {Line + breaks} count as one",
    };

    /// <summary>The number of cells up to the last that is not empty.</summary>
    public int Filled
    {
        get
        {
            var count = Count;
            while (count > 0 && this[count - 1].IsEmpty)
            {
                count--;
            }

            return count;
        }
    }

    /// <summary>Returns a cell without the white space around it.</summary>
    public ReadOnlySpan<byte> this[int column]
    {
        get
        {
            var cell = Exact(column).Trim(Blank);
            while (cell.StartsWith("\u00a0"u8) || cell.EndsWith("\u00a0"u8))
            {
                cell = (cell.StartsWith("\u00a0"u8) ? cell[2..] : cell[..^2]).Trim(Blank);
            }

            return cell;
        }
    }

    /// <summary>
    /// Returns a workbook's cell as it is written to the table: with the mark of its kind, and in quotes, which keep spaces.
    /// </summary>
    public static string Quote(ColumnKind? kind, string text)
    {
        // A text that begins like a mark needs a real one before it.
        var needsMark = kind is not null || text[0] <= LastMark;
        var mark = needsMark ? ((char)(1 + (kind ?? ColumnKind.Text))).ToString() : "";
        return $"\"{mark}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    /// <summary>Returns a cell with the white space inside its quotes. A workbook's cells all have quotes.</summary>
    public ReadOnlySpan<byte> WithSpaces(int column) => RawCell(column).TrimStart(Blank) is [(byte)'"', ..] ? Exact(column) : this[column];

    /// <summary>Whether a cell begins with a tab, with or without quotes.</summary>
    public bool BeginsWithTab(int column) => RawCell(column) is [(byte)'\t', ..] || Exact(column) is [(byte)'\t', ..];

    /// <summary>Returns the kind that a workbook gives for a cell; null if there is none.</summary>
    public ColumnKind? KindOf(int column) =>
        IsSheet && _rows.GetSpan(column) is [(> 0 and <= LastMark) and var mark, ..] ? (ColumnKind)(mark - 1) : null;

    public ReadOnlyMemory<byte> WithoutMarks(ReadOnlyMemory<byte> raw) =>
        IsSheet ? raw.ToArray().Where(b => b is 0 or > LastMark).ToArray() : raw;

    public string Text(int column) => Encoding.UTF8.GetString(this[column]);

    /// <summary>Goes to the next row that is not empty.</summary>
    public bool Read()
    {
        var isRow = ReadAny();
        while (isRow && _fault is null && Filled == 0)
        {
            isRow = ReadAny();
        }

        return isRow;
    }

    public void Dispose() => _rows.Dispose();

    /// <summary>Returns a cell without its mark.</summary>
    private ReadOnlySpan<byte> Exact(int column) => _rows.GetSpan(column)[(KindOf(column) is null ? 0 : 1)..];

    private ReadOnlySpan<byte> RawCell(int column) => _rows.GetRawSpan(column);

    private bool ReadAny()
    {
        _fault = null;
        var line = _rows.LineNumber;
        try
        {
            return _rows.Read();
        }
        catch (CsvFormatException)
        {
            throw new UserErrorException(
                $"In line {line + 1} or after it, a quote is opened and not closed for {MaxRowBytes >> 20} MiB. Correct that line.");
        }
    }

    private void NoteFault(CsvMalformedRecord malformed)
    {
        if (malformed.Reason != CsvMalformedReason.StrayQuote) // 5" is text
        {
            _fault = malformed.Reason;
        }
    }
}
