using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Reads documents from a table of separated values, such as CSV: a row becomes a document, and a filled cell a member.</summary>
internal sealed class TableSource : IRecordSource
{
    private static readonly string[] TotalWords =
        ["total", "sum", "summe", "gesamt", "totale", "somme", "suma", "totaal", "итого", "合计", "合計", "계"];

    private readonly InputFile _file;
    private readonly InputOptions _options;
    private readonly TableLayout _layout;
    private readonly Sheet? _sheet;
    private readonly bool _isExport;
    private readonly IReadOnlyList<Column> _columns;
    private readonly SpecialColumns _special;
    private readonly Utf8Words _missing;

    /// <summary>Whether a column has numbers such as 4,5 and 12,90, from whose text release 1.0.2555 derived the ids.</summary>
    private readonly bool _hasMixedDecimals;

    private bool _hasMongoIds;
    private long _shortLines;
    private long _lastLine;

    /// <param name="sheet">The workbook's sheet that the table comes from; null for other files.</param>
    /// <exception cref="UserErrorException">Something is ambiguous.</exception>
    public TableSource(InputFile file, InputOptions options, Sheet? sheet = null)
    {
        _file = file;
        _options = options;
        _sheet = sheet;
        _missing = new([.. options.Missing], StringComparer.Ordinal);

        // Step 3 of "The life of an import" (docs/contribute/client-and-tool-internals.md): cells and names.
        _layout = TableLayout.Recognise(file, options);
        _isExport = _layout.IsExport;
        var names = _isExport ? [.. _layout.Names.Select(ExportedCell.ReadText)] : _layout.Names;
        _special = new(Id: _isExport ? 0 : -1, Expiry: FindExpiryColumn());

        // Step 4: every reader tries every cell.
        var surveys = Survey(names);
        RefuseTotal(surveys);
        NameColumns(surveys);

        // Step 5: the readers that fit all cells of a column decide its kind. If they disagree about a value, the user must decide.
        var planner = new ColumnPlanner(surveys, options);
        _columns = planner.Plan(_layout, isSeparatedByCommas: sheet is null && _layout.Separator == ',');
        _special = options.Id is { } id ? _special with { Id = planner.Find("--id", id) } : _special;
        _hasMixedDecimals = surveys.Zip(_columns)
            .Any(each => each.Second.Kind == ColumnKind.Number && each.First[ColumnKind.Number].HasDecimalsOfVersions);

        var headings = _isExport ? _layout.Names : surveys.Select(survey => survey.Name);
        Heading = Encoding.UTF8.GetBytes(string.Join(_layout.Separator, headings.Select(Quote)) + "\n");
        Description = new TableDescription(surveys, _layout, options, sheet).Write(_columns, Count, _shortLines);
    }

    public string Description { get; }

    public long Count { get; private set; }

    public ReadOnlyMemory<byte> Heading { get; }

    public IEnumerable<InputEntry> Read()
    {
        // Step 6 of "The life of an import" (docs/contribute/client-and-tool-internals.md): each row becomes a document.
        using var rows = new TableRows(_file, _options.Separator);
        using var reader = new RowReader(rows, _layout, _columns, _special, _missing);
        while (rows.Read())
        {
            if (!IsRecord(rows))
            {
                continue;
            }

            var entry = FaultOf(rows) is { } fault ? new InputEntry.Broken(rows.Line, fault, rows.Raw.ToArray()) : reader.Read();
            if (entry is InputEntry.Broken broken)
            {
                entry = broken with { Raw = rows.WithoutMarks(broken.Raw) };
            }

            if (_isExport || entry is not InputEntry.Document { Body.Length: 2 })
            {
                yield return entry; // leaves out rows with nothing but signs for missing values, such as dashes
            }
        }
    }

    public bool MayHaveHadOtherId(InputEntry.Document document)
    {
        if (document.GivenId is not { } id)
        {
            return _hasMixedDecimals || HasConvertedCell(document.Body.Span);
        }

        if (_isExport)
        {
            return _special.Id != 0 || _hasMongoIds;
        }

        var converted = _columns[_special.Id].Convert(Encoding.UTF8.GetBytes(id));
        var asCell = JsonSerializer.SerializeToUtf8Bytes(id);
        var isLongNumber = _sheet is not null && _columns[_special.Id].Kind == ColumnKind.Number && id.Length > NumberReader.ExactDigits;
        return converted != id || isLongNumber || ChangedIds.WasEscaped(id) || HasConvertedCell(asCell);
    }

    private bool HasConvertedCell(ReadOnlySpan<byte> json) => ChangedIds.HasConvertedCell(
        json, isOfWorkbook: _sheet is not null, hasDayNumbers: _sheet is not null || _options.Types.Values.Contains(ColumnKind.Date));

    /// <summary>Returns -1 if there is none. With a stated type, the column is a field.</summary>
    private int FindExpiryColumn() => _options.Types.Keys.Contains(ExportedCell.ExpiryColumn, StringComparer.OrdinalIgnoreCase)
        ? -1
        : _layout.Names.ToList().IndexOf(ExportedCell.ExpiryColumn);

    private string Quote(string cell) => ExportedCell.Quote(cell, _layout.Separator);

    private bool IsRecord(TableRows rows) => rows.Line > _layout.LastAbove && _options.Skip?.Contains(rows.Line) != true;

    /// <summary>
    /// Returns why a row cannot be read; null if it can. Cells may be missing at the end, where spreadsheets leave out empty ones. But a
    /// line with a single cell instead of several is only a part of a record.
    /// </summary>
    private string? FaultOf(TableRows rows) => rows switch
    {
        { Fault: { } fault } => fault,
        { Filled: > 1 } when _sheet is null && _layout.Names.Count == 1 =>
            $"it has {rows.Filled} cells, but there is one column (--separator tab reads each line as one cell)",
        _ when rows.Filled > _layout.Names.Count => $"it has {rows.Filled} cells, but there are {_layout.Names.Count} columns",
        { Count: 1 } when _sheet is null && _layout.Names.Count > 1 && !_options.AllowShortLines =>
            $"it has one cell, but there are {_layout.Names.Count} columns (--short-lines allows that)",
        _ => null,
    };

    private List<ColumnSurvey> Survey(IReadOnlyList<string> names)
    {
        var surveys = names.Select(name => new ColumnSurvey(name)).ToList();
        using var rows = new TableRows(_file, _options.Separator);
        while (rows.Read())
        {
            if (!IsRecord(rows))
            {
                continue;
            }

            Count++;
            _shortLines += rows.Count < surveys.Count ? 1 : 0;
            if (FaultOf(rows) is null)
            {
                _lastLine = rows.Line;
                _hasMongoIds |= _isExport && rows[0].StartsWith("ObjectId("u8);
                SurveyRow(rows, surveys);
            }
        }

        return surveys;
    }

    private void SurveyRow(TableRows rows, List<ColumnSurvey> surveys)
    {
        for (var i = 0; i < surveys.Count; i++)
        {
            var cell = rows[i];
            if (cell.IsEmpty || _missing.Contains(cell))
            {
                continue;
            }

            var kind = rows.KindOf(i);
            if (kind == ColumnKind.Number && cell.SequenceEqual(Sheet.NotCalculated))
            {
                throw NotCalculated(surveys[i].Name, _lastLine);
            }

            if (i != _special.Expiry && (!_isExport || MayBeReformatted(rows, i)))
            {
                surveys[i].Add(cell, _lastLine, kind);
            }
        }
    }

    /// <summary>Whether a spreadsheet may have written a cell of an export, so that it needs a reader.</summary>
    private bool MayBeReformatted(TableRows rows, int column)
    {
        if (_sheet is not null || ExportedCell.IsKeptNumber(rows, column))
        {
            return false;
        }

        var mayBeShortened = rows[column].IndexOf("E+"u8) > 0;
        return mayBeShortened || (column > 0 && !(_layout.HasOwnValues && ExportedCell.IsJson(rows[column])));
    }

    private static UserErrorException NotCalculated(string column, long line) => new(
        $"no program has calculated its formulas yet, such as that of '{Printable.Of(column)}' in line {line}. "
        + "Open it in a spreadsheet and save it there, in LibreOffice after Ctrl+Shift+F9.\n"
        + "  --missing =  imports the file without their values");

    /// <summary>Gives a name to each column that has values but no name.</summary>
    /// <exception cref="UserErrorException">Several columns have the same name.</exception>
    private void NameColumns(List<ColumnSurvey> surveys)
    {
        for (var i = 0; i < surveys.Count; i++)
        {
            if (surveys[i] is { Name: "", Count: > 0 } && !_isExport)
            {
                surveys[i].Name = $"column{i + 1}";
            }
        }

        var first = _isExport && _options.Id is (null or ExportedCell.IdColumn) ? 1 : 0;
        var named = surveys.Where((s, i) => s.Name.Length > 0 && i >= first && i != _special.Expiry);
        if (named.GroupBy(s => s.Name).FirstOrDefault(g => g.Count() > 1) is { } twice)
        {
            var skip = _layout.HeaderLine > 0 ? $", and --skip {_layout.HeaderLine}" : "";
            throw new UserErrorException(
                $"{twice.Count()} columns are called '{Printable.Of(twice.Key)}'. "
                + $"Give each a name, in the header or with --columns{skip}.");
        }
    }

    private void RefuseTotal(List<ColumnSurvey> surveys)
    {
        if (!_isExport && _options.Skip is null && EndsWithTotal(surveys))
        {
            var names = string.Join(", ", surveys.Where(s => s.LastLine == _lastLine).Take(3).Select(s => s.Name));
            throw new UserErrorException(
                $"line {_lastLine} ({names}) looks like a total of the lines above it.\n"
                + $"  --skip {_lastLine}  leaves it out\n"
                + "  --skip none  imports it as a record");
        }
    }

    /// <summary>
    /// Whether the last line is a total: one of its numbers is the sum of those above it, and the line has a word like "total", or lacks a
    /// value that all other lines have.
    /// </summary>
    private bool EndsWithTotal(List<ColumnSurvey> surveys) =>
        surveys.Exists(s => s.LastLine == _lastLine && s.EndsWithSum)
        && surveys.Exists(s => s.LastLine == _lastLine ? BeginsWithTotalWord(s.LastText) : s.Count == Count - 1);

    private static bool BeginsWithTotalWord(string text) =>
        TotalWords.Any(word => text.StartsWith(word, StringComparison.OrdinalIgnoreCase));
}
