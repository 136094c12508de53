using CsvHelper;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>
/// Reads the rows of a table of separated values. A row with a misplaced quote is read again: first with backslashes that escape quotes, as
/// some programs write them, then line by line, because an unclosed quote swallows all lines up to the next quote.
/// </summary>
internal sealed class TableRows : IDisposable
{
    private const int MaxRowBytes = 64 * 1024 * 1024;
    private static readonly byte[] Blank = [.. " \t\r\n\0"u8];

    /// <summary>
    /// The highest mark. A cell of a workbook begins with a mark if its kind is known: one byte, 1 + its <see cref="ColumnKind"/>.
    /// </summary>
    private const byte LastMark = 1 + (byte)ColumnKind.Date;

    private readonly bool _isSheet;
    private readonly CsvReader _all;
    private CsvReader _rows;
    private long _linesBefore;
    private CsvMalformedReason? _fault;

    /// <param name="separator">Null to detect it.</param>
    public TableRows(InputFile file, char? separator)
    {
        _isSheet = file.Encoding is null;
        _all = Create(file.Open(), separator);
        _rows = _all;
    }

    public char Separator => _all.Separator;

    public long Line => _isSheet ? _rows.RowNumber : _linesBefore + _rows.LineNumber;

    public int Count => _rows.FieldCount;

    public ReadOnlySpan<byte> Raw => _rows.RawRecord;

    /// <summary>Why the row cannot be read; null if it can.</summary>
    public string? Fault => _fault switch
    {
        null => null,
        CsvMalformedReason.TextAfterClosingQuote => "there is text after a closing quote",
        _ => "a quote is opened and not closed",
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

    /// <summary>Returns a cell with the white space around it, but without its mark.</summary>
    public ReadOnlySpan<byte> Exact(int column) => _rows.GetSpan(column)[(KindOf(column) is null ? 0 : 1)..];

    /// <summary>Returns the kind that a workbook gives for a cell; null if there is none.</summary>
    public ColumnKind? KindOf(int column) =>
        _isSheet && _rows.GetSpan(column) is [(> 0 and <= LastMark) and var mark, ..] ? (ColumnKind)(mark - 1) : null;

    public ReadOnlyMemory<byte> WithoutMarks(ReadOnlyMemory<byte> raw) =>
        _isSheet ? raw.ToArray().Where(b => b is 0 or > LastMark).ToArray() : raw;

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

    public void Dispose()
    {
        _rows.Dispose();
        _all.Dispose();
    }

    private bool ReadAny()
    {
        _fault = null;
        if (_rows != _all)
        {
            if (_rows.Read())
            {
                return true;
            }

            _rows.Dispose();
            _rows = _all;
            _linesBefore = 0;
        }

        var line = _all.LineNumber;
        try
        {
            if (!_all.Read() || _fault is null)
            {
                return _all.FieldCount > 0;
            }
        }
        catch (CsvFormatException)
        {
            throw new UserErrorException(
                $"In line {line + 1} or after it, a quote is opened and not closed for {MaxRowBytes >> 20} MiB. Correct that line.");
        }

        var raw = _all.RawRecord.ToArray();
        var unescaped = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(raw).Replace("\\\"", "\"\"", StringComparison.Ordinal));
        if (IsCorrect(unescaped) || raw.AsSpan().IndexOfAny((byte)'\n', (byte)'\r') >= 0)
        {
            _linesBefore = _all.LineNumber - 1;
            _rows = _fault is null
                ? Create(new MemoryStream(unescaped), Separator)
                : Create(new MemoryStream(raw), Separator, allowLineBreaks: false);
            _fault = null;
            return _rows.Read();
        }

        return true;
    }

    private bool IsCorrect(byte[] text)
    {
        _fault = null;
        using var rows = Create(new MemoryStream(text), Separator);
        while (_fault is null && rows.Read())
        {
            // The loop only looks for a fault.
        }

        return _fault is null;
    }

    private CsvReader Create(Stream text, char? separator, bool allowLineBreaks = true) => CsvReader.Create(
        text,
        new CsvReaderOptions
        {
            HasHeader = false,
            Separator = separator,
            TrackLineNumbers = true,
            TrimWhitespace = separator != '\t',
            AllowLineBreaksInQuotes = allowLineBreaks,
            MaxRecordSize = MaxRowBytes,
            OnMalformedRecord = malformed =>
            {
                if (malformed.Reason != CsvMalformedReason.StrayQuote) // 5" is text
                {
                    _fault = malformed.Reason;
                }
            },
        });
}
