using RestReplicas.Model.Values;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Tables;

namespace RestReplicas.Operations.Export;

/// <summary>The documents of a collection as a table: the names of fields, then a row for each document.</summary>
/// <param name="warn">Called with each warning about data that spreadsheets will not show.</param>
internal sealed class ExportTable(
    Func<IEnumerable<ExportedDocument>> documents, IReadOnlyList<ExportedDefinition> definitions, Action<string> warn)
{
    // The limits of Excel. LibreOffice has the same, or higher ones.
    private const int MaxColumns = 16_384;
    private const int MaxRows = 1_048_576;
    private const int MaxCellLength = 32_767;

    /// <summary>The limit for workbooks: documents with different fields make an almost empty table, too large for any program.</summary>
    private const int MaxCells = 100_000_000;

    private readonly FieldColumns _columns = new();
    private long _rows;
    private bool _hasExpiries;

    /// <summary>The number of columns before those of the fields.</summary>
    private int First => _hasExpiries ? 2 : 1;

    /// <returns>The number of documents.</returns>
    public long WriteCsv(Stream output)
    {
        Survey();
        if (_rows > MaxRows)
        {
            warn($"The table has {_rows:N0} rows. Spreadsheets show only the first {MaxRows:N0}, and lose the others when they save it.");
        }

        // Without a byte-order mark, Excel reads UTF-8 as if it were an old code page.
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true);
        using var writer = new StreamWriter(output, encoding, 64 * 1024, leaveOpen: true) { NewLine = "\r\n" };
        foreach (var row in Rows(ExportedCell.OfText, ExportedCell.Of))
        {
            writer.Write(ExportedCell.Quote((string)row[0]));
            foreach (var cell in row.AsSpan(1))
            {
                writer.Write(',');
                writer.Write(ExportedCell.Quote((string)cell));
            }

            writer.WriteLine();
        }

        return _rows - 1;
    }

    /// <inheritdoc cref="WriteCsv"/>
    public long WriteWorkbook(Stream output)
    {
        Survey();
        if (_rows > MaxRows)
        {
            throw new UserErrorException(
                $"A workbook has at most {MaxRows:N0} rows, and this would have {_rows:N0}. Use --format csv or ndjson.");
        }

        var cells = _rows * (First + _columns.Count);
        if (cells > MaxCells)
        {
            throw new UserErrorException(
                $"The workbook would have {cells:N0} cells, because the documents have {_columns.Count:N0} different fields. "
                + "Use --format ndjson.");
        }

        WorkbookWriter.Write(output, Rows(ExportedCell.OfWorkbookText, ExportedCell.OfWorkbookValue)).GetAwaiter().GetResult();
        return _rows - 1;
    }

    private void Survey()
    {
        _rows = 1;
        foreach (var document in documents())
        {
            _columns.AddFieldsOf(document.Body);
            _hasExpiries |= document.ExpiresAt is not null;
            if (First + _columns.Count > MaxColumns)
            {
                throw new UserErrorException(
                    $"The documents have more than {MaxColumns - First} different fields: too many for a table. Use --format ndjson.");
            }

            _rows++;
        }

        if (definitions.Count > 0)
        {
            var titles = string.Join(", ", definitions.Select(each => each.Definition.Title));
            warn($"A table has only documents, so it lacks: {titles}. --format ndjson includes indexes and schemas.");
        }
    }

    private IEnumerable<object[]> Rows(Func<string, object> ofText, Func<JsonElement, object> ofValue)
    {
        object[] fixedNames = _hasExpiries ? [ExportedCell.IdColumn, ExportedCell.ExpiryColumn] : [ExportedCell.IdColumn];
        yield return [.. fixedNames, .. _columns.Names.Select(ofText)];

        var tooLong = 0L;
        foreach (var row in OrderedWork.Select(documents(), BytesOf, document => RowOf(document, ofText, ofValue)))
        {
            tooLong += row.Count(cell => cell is string { Length: > MaxCellLength });
            yield return row;
        }

        if (tooLong > 0)
        {
            warn($"{tooLong:N0} cells have more than {MaxCellLength:N0} characters. "
                + "Excel cuts them off: do not import the file with --replace after Excel has saved it.");
        }
    }

    /// <summary>Estimates the memory for a document and its row.</summary>
    private long BytesOf(ExportedDocument document) => document.Body!.Length + ((First + _columns.Count) * IntPtr.Size);

    private object[] RowOf(ExportedDocument document, Func<string, object> ofText, Func<JsonElement, object> ofValue)
    {
        var cells = new object[First + _columns.Count];
        Array.Fill(cells, "");
        cells[0] = ofText(document.Id);
        if (document.ExpiresAt is { } expiry)
        {
            cells[1] = Rfc3339.Of(expiry.ToUnixTimeMilliseconds());
        }

        using var json = JsonDocument.Parse(document.Body, ReadableJson.Document);
        foreach (var member in json.RootElement.EnumerateObject())
        {
            cells[First + _columns.IndexOf(member.Name)] = ofValue(member.Value);
        }

        return cells;
    }
}
