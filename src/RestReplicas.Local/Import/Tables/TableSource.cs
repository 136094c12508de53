using System.Text.Unicode;

namespace RestReplicas.Local.Import.Tables;

/// <summary>Reads documents from a table of separated values, such as CSV: a row becomes a document, and a filled cell a member.</summary>
internal sealed class TableSource : IRecordSource
{
    private const int MaxDescribed = 40;

    private static readonly string[] TotalWords = ["total", "sum", "summe", "gesamt", "totale", "somme", "suma", "totaal", "итого", "合计", "合計", "계"];

    private readonly InputFile _file;
    private readonly InputOptions _options;
    private readonly TableLayout _layout;
    private readonly Sheet? _sheet;
    private readonly bool _isExport;
    private readonly IReadOnlyList<Column> _columns;
    private readonly int _idColumn;
    private readonly Utf8Words _missing;
    private long _shortLines;

    /// <param name="sheet">The workbook's sheet that the table comes from; null for other files.</param>
    /// <exception cref="UserErrorException">Something is ambiguous.</exception>
    public TableSource(InputFile file, InputOptions options, Sheet? sheet = null)
    {
        (_file, _options, _sheet) = (file, options, sheet);
        _missing = new([.. options.Missing], StringComparer.Ordinal);

        // Step 3 of "The life of an import" (docs/development.md): cells and names.
        _layout = TableLayout.Recognise(file, options);
        _isExport = _layout.Names is [ExportedCell.IdColumn, ..];
        var names = _isExport ? [.. _layout.Names.Select(ExportedCell.ReadText)] : _layout.Names;

        // Step 4: every reader tries every cell.
        var surveys = Survey(names);

        // Step 5: the readers that fit all cells of a column decide its kind. If they disagree about a value, the user must decide.
        var planner = new ColumnPlanner(surveys, options);
        _columns = planner.Plan(_isExport);
        _idColumn = _isExport ? 0 : options.Id is { } id ? planner.Find("--id", id) : -1;
        Heading = Encoding.UTF8.GetBytes(string.Join(_layout.Separator, surveys.Select(s => ExportedCell.Quote(s.Name, _layout.Separator))) + "\n");
        Description = string.Join('\n', Describe(surveys).Concat(surveys.Select(s => Lookalikes.Warning(s.Name)).OfType<string>()));
    }

    public string Description { get; }

    public long Count { get; private set; }

    public ReadOnlyMemory<byte> Heading { get; }

    public IEnumerable<InputEntry> Read()
    {
        // Step 6 of "The life of an import" (docs/development.md): each row becomes a document.
        using var rows = new TableRows(_file, _options.Separator);
        var buffer = new ArrayBufferWriter<byte>(4096);
        using var json = new Utf8JsonWriter(buffer, JsonText.Options);
        while (rows.Read())
        {
            if (IsRecord(rows))
            {
                buffer.ResetWrittenCount();
                json.Reset();
                var entry = FaultOf(rows) is { } fault ? new InputEntry.Broken(rows.Line, fault, rows.Raw.ToArray()) : ReadRow(rows, json, buffer);
                entry = entry is InputEntry.Broken broken ? broken with { Raw = rows.WithoutMarks(broken.Raw) } : entry;
                if (_isExport || entry is not InputEntry.Document { Body.Length: 2 })
                {
                    yield return entry; // leaves out rows with nothing but signs for missing values, such as dashes
                }
            }
        }
    }

    private InputEntry ReadRow(TableRows rows, Utf8JsonWriter json, ArrayBufferWriter<byte> buffer)
    {
        if (_isExport && ExportedCell.ReadIndex(rows[0]) is { } index)
        {
            return new InputEntry.Index(rows.Line, null, index.Name, index.Path);
        }

        json.WriteStartObject();
        for (var i = _isExport ? 1 : 0; i < _columns.Count; i++)
        {
            var column = _columns[i];
            var cell = rows[i];
            if (cell.IsEmpty || _missing.Contains(cell) || (column.Name.Length == 0 && !_isExport))
            {
                continue;
            }

            if (_sheet is not null && (column.Kind ?? rows.KindOf(i) ?? ColumnKind.Text) is var kind && (kind == ColumnKind.Text || kind == rows.KindOf(i)))
            {
                // In an exported workbook, a text cell can contain the JSON of any value.
                cell = kind == ColumnKind.Text ? rows.Exact(i) : cell;
                column.Write(cell, kind is ColumnKind.Number or ColumnKind.Boolean || (column.Kind is null && ExportedCell.IsJson(cell)), json);
            }
            else if (column.Kind is null)
            {
                ExportedCell.Write(cell, column, _layout.Separator == ',', json);
            }
            else if (!column.TryWrite(cell, json))
            {
                return new InputEntry.Broken(rows.Line, $"{Printable.Of(column.Name)}: '{Printable.Of(rows.Text(i))}' is not a {column.KindName}", rows.Raw.ToArray());
            }
        }

        json.WriteEndObject();
        json.Flush();
        var id = _idColumn < 0 ? null
            : _isExport ? ExportedCell.ReadText(rows.Text(_idColumn))
            : _sheet is not null && (_columns[_idColumn].Kind == ColumnKind.Text || _columns[_idColumn].Kind == rows.KindOf(_idColumn)) ? Encoding.UTF8.GetString(rows.Exact(_idColumn))
            : _columns[_idColumn].Convert(rows[_idColumn]);
        return DocumentId.Assign(new(rows.Line, null, id, buffer.WrittenSpan.ToArray()), _isExport, _idColumn < 0 || _isExport ? null : _layout.Names[_idColumn], rows.Raw);
    }

    private bool IsRecord(TableRows rows) => rows.Line > _layout.LastAbove && _options.Skip?.Contains(rows.Line) != true;

    /// <summary>
    /// Returns why a row cannot be read; null if it can. Cells may be missing at the end, where spreadsheets leave out empty ones. But a line with a
    /// single cell instead of several is only a part of a record.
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
        var last = 0L;
        using var rows = new TableRows(_file, _options.Separator);
        while (rows.Read())
        {
            if (!IsRecord(rows))
            {
                continue;
            }

            Count++;
            _shortLines += rows.Count < surveys.Count ? 1 : 0;
            if (FaultOf(rows) is not null)
            {
                continue;
            }

            last = rows.Line;
            for (var i = 0; i < surveys.Count; i++)
            {
                if (rows[i] is { IsEmpty: false } cell && !_missing.Contains(cell))
                {
                    var kind = rows.KindOf(i) is var known && known == ColumnKind.Number && cell.SequenceEqual(Sheet.NotCalculated) ? throw NotCalculated(names[i], last) : known;
                    if (!(_isExport && (i == 0 || _sheet is not null || (_layout.Separator == ',' && ExportedCell.IsJson(cell)))))
                    {
                        surveys[i].Add(cell, last, kind);
                    }
                }
            }
        }

        if (!_isExport && _options.Skip is null && IsTotal(surveys, last))
        {
            throw new UserErrorException($"line {last} ({string.Join(", ", surveys.Where(s => s.LastLine == last).Take(3).Select(s => s.Name))}) looks like a total of the lines above it.\n  --skip {last}  leaves it out\n  --skip none  imports it as a record");
        }

        for (var i = 0; i < surveys.Count; i++)
        {
            surveys[i].Name = surveys[i] is { Name: "", Count: > 0 } && !_isExport ? $"column{i + 1}" : surveys[i].Name;
        }

        return surveys.Skip(_isExport ? 1 : 0).Where(s => s.Name.Length > 0).GroupBy(s => s.Name).FirstOrDefault(g => g.Count() > 1) is { } twice
            ? throw new UserErrorException($"{twice.Count()} columns are called '{Printable.Of(twice.Key)}'. Give each a name, in the header or with --columns{(_layout.HeaderLine > 0 ? $", and --skip {_layout.HeaderLine}" : "")}.")
            : surveys;
    }

    private static UserErrorException NotCalculated(string column, long line) => new(
        $"no program has calculated its formulas yet, such as that of '{Printable.Of(column)}' in line {line}. Open it in a spreadsheet and save it there, in LibreOffice after Ctrl+Shift+F9.\n  --missing =  imports the file without their values");

    /// <summary>
    /// Whether the last line is a total: one of its numbers is the sum of those above it, and the line has a word like "total", or lacks a value that
    /// all other lines have.
    /// </summary>
    private bool IsTotal(List<ColumnSurvey> surveys, long last) =>
        surveys.Exists(s => s.LastLine == last && s.EndsWithSum)
        && surveys.Exists(s => s.LastLine == last ? TotalWords.Any(word => s.LastText.StartsWith(word, StringComparison.OrdinalIgnoreCase)) : s.Count == Count - 1);

    private IEnumerable<string> Describe(List<ColumnSurvey> surveys)
    {
        var separator = _layout.Separator == '\t' ? "tabs" : $"'{_layout.Separator}'";
        yield return (_sheet is not null ? "a sheet, " : surveys.Count == 1 ? "a table with one column (if it has more, name their separator with --separator), " : $"a table, separated by {separator}, ")
            + (_isExport ? "written by 'export'" : _options.Columns is not null ? "names from --columns" + (_layout.LastAbove > 0 ? $", without the lines up to {_layout.LastAbove}" : "") : $"names in line {_layout.HeaderLine}")
            + $", {Count} lines of data" + (_shortLines > 0 && _sheet is null ? $", {_shortLines} of them without the last cells" : "");
        var width = Math.Min(surveys.Max(s => s.Name.Length), 30);
        var columns = surveys.Zip(_columns).Where(c => c.First.Name.Length > 0 && !_isExport).ToList();
        var described = columns.Where((c, i) => i < MaxDescribed || c.Second.Note.Length > 0).ToList();
        foreach (var (survey, column) in described)
        {
            var example = survey.Candidates.Append(survey.Missing).Where(c => c.Count > 0).OrderBy(c => c.Kind != column.Kind).FirstOrDefault()?.Example.Text ?? "";
            var read = column.Convert(Encoding.UTF8.GetBytes(example));
            yield return $"  {Printable.Of(survey.Name).PadRight(width)}  {(survey.Count == 0 ? "(empty)" : column.KindName ?? survey.Likeliest.ToString().ToLowerInvariant()),-7}  {Printable.Of(example)}{(read == example || read is null ? "" : $" → {read}")}{column.Note}";
        }

        if (columns.Count > described.Count)
        {
            yield return $"  and {columns.Count - described.Count} more columns";
        }

        if (_sheet is { HasMergedRows: true })
        {
            yield return "Where cells are merged, each of their rows gets the value.";
        }

        var hidden = surveys.Where((s, i) => s.Name.Length > 0 && _sheet?.HiddenColumns.Contains(i + 1) == true).Select(s => $"the column '{Printable.Of(s.Name)}'")
            .Concat(_sheet?.HiddenRows switch { null or 0 => [], 1 => ["1 row"], var rows => [$"{rows:N0} rows"] }).ToList();
        if (hidden.Count > 0)
        {
            yield return $"Hidden in the workbook, but read like the rest: {string.Join(", ", hidden)}. If they should not be stored, delete them in the workbook.";
        }
    }
}
