using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>The columns of a table that say something about each document, instead of being its fields. -1 stands for none.</summary>
/// <param name="Id">The column with the ids. It is a field too, unless it is the <c>_id</c> of an export.</param>
internal readonly record struct SpecialColumns(int Id, int Expiry);

/// <summary>Turns the current row of a table into a document with its id and its expiry.</summary>
/// <param name="missing">The words of <c>--missing</c>.</param>
internal sealed partial class RowReader(
    TableRows rows, TableLayout layout, IReadOnlyList<Column> columns, SpecialColumns special, Utf8Words missing) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _buffer = new(4096);

    private Utf8JsonWriter Json => field ??= new(_buffer, ReadableJson.Options);

    private bool HasExportedIds => layout.IsExport && special.Id == 0;

    public InputEntry Read()
    {
        if (layout.IsExport && ExportedCell.ReadDefinition(rows[0]) is { } definition)
        {
            return InputEntry.OfDefinition(rows.Line, collection: null, definition, rows.Raw);
        }

        if (WriteFields() is { } unfit)
        {
            return new InputEntry.Broken(rows.Line, unfit, rows.Raw.ToArray());
        }

        var document = new InputEntry.Document(rows.Line, Collection: null, ReadId(), _buffer.WrittenSpan.ToArray());
        if (special.Expiry >= 0)
        {
            var cell = ExportedCell.ReadText(rows.Text(special.Expiry));
            if (!Expiry.TryRead(cell.Length == 0 ? null : cell, out var time))
            {
                return new InputEntry.Broken(rows.Line, Expiry.Explain(ExportedCell.ExpiryColumn, cell), rows.Raw.ToArray());
            }

            document = document with { StatesExpiry = true, ExpiresAt = time };
        }

        return DocumentId.Assign(document, special.Id < 0 || HasExportedIds ? null : layout.Names[special.Id], rows.Raw);
    }

    public void Dispose() => Json.Dispose();

    private static bool IsOtherJson(ReadOnlySpan<byte> cell) =>
        ExportedCell.IsJson(cell) && cell[0] is not ((byte)'-' or (>= (byte)'0' and <= (byte)'9'));

    /// <summary>Replaces the content of the buffer with the row's document. Returns why a cell does not fit; null if all do.</summary>
    private string? WriteFields()
    {
        _buffer.ResetWrittenCount();
        Json.Reset();
        Json.WriteStartObject();
        for (var i = HasExportedIds ? 1 : 0; i < columns.Count; i++)
        {
            if (i != special.Expiry && !TryWriteCell(i, columns[i]))
            {
                return $"{Printable.Of(columns[i].Name)}: '{Printable.Of(rows.Text(i))}' is not a {columns[i].KindName}";
            }
        }

        Json.WriteEndObject();
        Json.Flush();
        return null;
    }

    /// <summary>Writes a cell as a field, unless it has no value. Returns false if the cell is not of its column's kind.</summary>
    private bool TryWriteCell(int index, Column column)
    {
        var cell = rows[index];
        var text = column.Kind is null or ColumnKind.Text ? rows.WithSpaces(index) : cell;
        if (text.IsEmpty || missing.Contains(cell) || (column.Name.Length == 0 && !layout.IsExport))
        {
            return true;
        }

        var marked = rows.KindOf(index);
        if (marked is { } kind and not ColumnKind.Text && (column.Kind ?? kind) == kind)
        {
            column.Write(cell, isJson: kind != ColumnKind.Date, Json);
            return true;
        }

        if (layout.IsExport)
        {
            return TryWriteExported(index, column);
        }

        if (rows.IsSheet && column.Kind == ColumnKind.Text)
        {
            column.Write(text, isJson: false, Json);
            return true;
        }

        return column.TryWrite(text, Json);
    }

    private bool TryWriteExported(int index, Column column)
    {
        var cell = rows[index];
        var isKept = ExportedCell.IsKeptNumber(rows, index);

        // A number that the user has accepted leaves the JSON of the column's other cells as it is.
        var isValue = column.Kind == ColumnKind.Number ? isKept || IsOtherJson(cell) : cell.SequenceEqual("null"u8);
        if (column.Kind is not null && !isValue)
        {
            return column.TryWrite(Encoding.UTF8.GetBytes(ExportedCell.ReadText(rows.Text(index))), Json);
        }

        var text = isKept ? cell : rows.WithSpaces(index);
        if (isKept || rows.IsSheet || text.Length > cell.Length)
        {
            column.Write(text, ExportedCell.IsJson(cell) && text.Length == cell.Length, Json);
        }
        else
        {
            ExportedCell.Write(cell, column with { Kind = null }, layout.HasOwnValues, Json);
        }

        return true;
    }

    /// <summary>A valid id stays as it is. Any other cell gives the text of its value, such as 2024-01-31 for 1/31/2024.</summary>
    private string? ReadId()
    {
        if (special.Id < 0)
        {
            return null;
        }

        if (layout.IsExport)
        {
            return MongoId().Replace(ExportedCell.ReadText(rows.Text(special.Id)), "$1");
        }

        var column = columns[special.Id];
        if (rows.IsSheet && (column.Kind == ColumnKind.Text || column.Kind == rows.KindOf(special.Id)))
        {
            return Encoding.UTF8.GetString(rows.WithSpaces(special.Id));
        }

        var cell = rows.Text(special.Id);
        var converted = column.Convert(rows[special.Id]);
        return converted is not null && column.Kind != ColumnKind.Text && DocumentId.IsValid(cell) ? cell : converted;
    }

    /// <summary>Matches an id in the tables of <c>mongoexport</c>.</summary>
    [GeneratedRegex(@"^ObjectId\(([0-9a-f]{24})\)$")]
    private static partial Regex MongoId();
}
