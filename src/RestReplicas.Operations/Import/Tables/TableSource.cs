using System.Text.Unicode;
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

    /// <summary>The columns as they are read for ids; the same list as <see cref="_columns"/> if none differs.</summary>
    private readonly IReadOnlyList<Column> _columnsForIds;

    private readonly int _idColumn;
    private readonly Utf8Words _missing;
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

        // Step 4: every reader tries every cell.
        var surveys = Survey(names);
        RefuseTotal(surveys);
        NameColumns(surveys);

        // Step 5: the readers that fit all cells of a column decide its kind. If they disagree about a value, the user must decide.
        var planner = new ColumnPlanner(surveys, options);
        _columns = planner.Plan(_isExport);
        _columnsForIds = _columns.Any(column => column.IsTextInIds) ? [.. _columns.Select(column => column.ForIds)] : _columns;
        _idColumn = FindIdColumn(planner);

        var heading = string.Join(_layout.Separator, surveys.Select(s => ExportedCell.Quote(s.Name, _layout.Separator)));
        Heading = Encoding.UTF8.GetBytes(heading + "\n");
        Warnings = [.. planner.FindStrayCommas(_columns, isSeparatedByCommas: sheet is null && _layout.Separator == ',')];
        Description = new TableDescription(surveys, _layout, options, sheet).Write(_columns, Count, _shortLines);
    }

    public string Description { get; }

    public IReadOnlyList<string> Warnings { get; }

    public long Count { get; private set; }

    public ReadOnlyMemory<byte> Heading { get; }

    public IEnumerable<InputEntry> Read()
    {
        // Step 6 of "The life of an import" (docs/contribute/client-and-tool-internals.md): each row becomes a document.
        using var rows = new TableRows(_file, _options.Separator);
        var buffer = new ArrayBufferWriter<byte>(4096);
        using var json = new Utf8JsonWriter(buffer, ReadableJson.Options);
        while (rows.Read())
        {
            if (!IsRecord(rows))
            {
                continue;
            }

            var entry = ReadRow(rows, json, buffer);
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

    /// <summary>Returns -1 if no column has the ids.</summary>
    private int FindIdColumn(ColumnPlanner planner)
    {
        if (_isExport)
        {
            return 0;
        }

        return _options.Id is { } id ? planner.Find("--id", id) : -1;
    }

    private InputEntry ReadRow(TableRows rows, Utf8JsonWriter json, ArrayBufferWriter<byte> buffer)
    {
        if (FaultOf(rows) is { } fault)
        {
            return new InputEntry.Broken(rows.Line, fault, rows.Raw.ToArray());
        }

        if (_isExport && ExportedCell.ReadDefinition(rows[0]) is { } definition)
        {
            return InputEntry.OfDefinition(rows.Line, collection: null, definition, rows.Raw);
        }

        if (WriteRow(rows, _columns, json, buffer) is { } unfit)
        {
            return new InputEntry.Broken(rows.Line, unfit, rows.Raw.ToArray());
        }

        var (id, otherId) = ReadIds(rows);
        var document = new InputEntry.Document(rows.Line, Collection: null, id, buffer.WrittenSpan.ToArray()) { OtherId = otherId };
        if (_columnsForIds != _columns)
        {
            WriteRow(rows, _columnsForIds, json, buffer);
            document = document with { ContentForId = buffer.WrittenSpan.ToArray() };
        }

        var idName = _idColumn < 0 || _isExport ? null : _layout.Names[_idColumn];
        return DocumentId.Assign(document, _isExport || _options.KeepIds, idName, rows.Raw);
    }

    /// <summary>Replaces the content of the buffer with the row's document. Returns why a cell does not fit; null if all do.</summary>
    private string? WriteRow(TableRows rows, IReadOnlyList<Column> columns, Utf8JsonWriter json, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        json.Reset();
        json.WriteStartObject();
        for (var i = _isExport ? 1 : 0; i < columns.Count; i++)
        {
            if (!TryWriteCell(rows, i, columns[i], json))
            {
                return $"{Printable.Of(columns[i].Name)}: '{Printable.Of(rows.Text(i))}' is not a {columns[i].KindName}";
            }
        }

        json.WriteEndObject();
        json.Flush();
        return null;
    }

    /// <summary>Writes a cell as a member, unless it has no value. Returns false if the cell is not of its column's kind.</summary>
    private bool TryWriteCell(TableRows rows, int index, Column column, Utf8JsonWriter json)
    {
        var cell = rows[index];
        if (cell.IsEmpty || _missing.Contains(cell) || (column.Name.Length == 0 && !_isExport))
        {
            return true;
        }

        var marked = rows.KindOf(index);
        var kind = column.Kind ?? marked.GetValueOrDefault(ColumnKind.Text);
        if (_sheet is not null && (kind == ColumnKind.Text || kind == marked))
        {
            // In an exported workbook, a text cell can contain the JSON of any value.
            cell = kind == ColumnKind.Text ? rows.Exact(index) : cell;
            var isJson = kind is ColumnKind.Number or ColumnKind.Boolean || (column.Kind is null && ExportedCell.IsJson(cell));
            column.Write(cell, isJson, json);
            return true;
        }

        if (column.Kind is null)
        {
            ExportedCell.Write(cell, column, isAsWritten: _layout.Separator == ',', json);
            return true;
        }

        return column.TryWrite(cell, json);
    }

    /// <summary>Returns the text of the row's id, and its <see cref="InputEntry.Document.OtherId"/>.</summary>
    private (string? Id, string? OtherId) ReadIds(TableRows rows)
    {
        if (_idColumn < 0)
        {
            return default;
        }

        if (_isExport)
        {
            return (ExportedCell.ReadText(rows.Text(_idColumn)), null);
        }

        var column = _columnsForIds[_idColumn];
        if (_sheet is not null && (column.Kind == ColumnKind.Text || column.Kind == rows.KindOf(_idColumn)))
        {
            return (Encoding.UTF8.GetString(rows.Exact(_idColumn)), null);
        }

        var converted = column.Convert(rows[_idColumn]);
        var cell = rows.Text(_idColumn);
        if (column.Kind == ColumnKind.Text || converted is null || converted == cell || !DocumentId.IsValid(cell))
        {
            return (converted, null);
        }

        return _options.KeepIds ? (cell, DocumentId.Escape(converted)) : (converted, cell);
    }

    private bool IsRecord(TableRows rows) => rows.Line > _layout.LastAbove && _options.Skip?.Contains(rows.Line) != true;

    /// <summary>
    /// Returns why a row cannot be read; null if it can. Cells may be missing at the end, where spreadsheets leave out empty ones. But a
    /// line with a single cell instead of several is only a part of a record.
    /// </summary>
    private string? FaultOf(TableRows rows) => rows switch
    {
        { Fault: { } fault } => fault,
        _ when _sheet is null && !Utf8.IsValid(rows.Raw) => "it has bytes that are not UTF-8",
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

            var needsNoReader = _isExport && (i == 0 || _sheet is not null || (_layout.Separator == ',' && ExportedCell.IsJson(cell)));
            if (!needsNoReader)
            {
                surveys[i].Add(cell, _lastLine, kind);
            }
        }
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

        var named = surveys.Skip(_isExport ? 1 : 0).Where(s => s.Name.Length > 0);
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
