using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>A column, and how its cells are read.</summary>
/// <param name="Name">The name of the column's member in documents.</param>
/// <param name="Kind">Null if each cell has a kind of its own, as in exports.</param>
/// <param name="Readers">The readers to try, in this order, until one can read the cell.</param>
/// <param name="Note">A decision that the user may want to change, and the option for that.</param>
internal sealed record Column(string Name, ColumnKind? Kind, IReadOnlyList<CellReader> Readers, string Note = "")
{
    private const string NoValueWords =
        @"n/a na null (null) <null> \n none nil nan nat #n/a #nv #n/d #null! #value! #wert! #ref! #bezug! #div/0! #name? #num! #zahl! "
        + "- -- --- – — . ? n.a. k.a. s/d n/d n.d.";

    /// <summary>Words that programs, spreadsheets and people write for a missing value. In a column of texts, they are texts.</summary>
    public static readonly Utf8Words NoValue = new(NoValueWords.Split(' '), StringComparer.OrdinalIgnoreCase);

    private readonly JsonEncodedText _member = JsonEncodedText.Encode(Name, ReadableJson.Encoder);

    public string? KindName => Kind?.ToString().ToLowerInvariant();

    /// <summary>Writes the member of a document.</summary>
    /// <param name="cell">Only a text may have spaces around it.</param>
    /// <returns>False if the cell is not of this kind. True, though nothing is written, for a cell like <c>n/a</c>.</returns>
    public bool TryWrite(ReadOnlySpan<byte> cell, Utf8JsonWriter json)
    {
        Span<byte> value = stackalloc byte[CellReader.MaxLength];
        var length = Read(cell, value);
        if (length == 0 && Kind is not (null or ColumnKind.Text))
        {
            return NoValue.Contains(cell);
        }

        Write(length > 0 ? value[..length] : TextOf(cell), isJson: length > 0, json);
        return true;
    }

    /// <summary>Returns the text of the value that a cell becomes; null if the cell is not of this kind.</summary>
    public string? Convert(ReadOnlySpan<byte> cell)
    {
        Span<byte> value = stackalloc byte[CellReader.MaxLength];
        var length = Read(cell, value);
        if (length > 0)
        {
            return Encoding.ASCII.GetString(value[..length].Trim((byte)'"'));
        }

        return Kind is null or ColumnKind.Text ? Encoding.UTF8.GetString(TextOf(cell)) : null;
    }

    /// <summary>Writes the member with a value that is either JSON or a text.</summary>
    public void Write(ReadOnlySpan<byte> value, bool isJson, Utf8JsonWriter json)
    {
        json.WritePropertyName(_member);
        if (isJson)
        {
            json.WriteRawValue(value, skipInputValidation: true);
        }
        else
        {
            ReadableJson.WriteString(value, json);
        }
    }

    private int Read(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        foreach (var reader in Kind == ColumnKind.Boolean ? BooleanReader.All : Readers)
        {
            var reading = reader.Read(cell, json);
            if (reading.Length > 0 && (Kind is not null || reading.IsPlain))
            {
                return reading.Length;
            }
        }

        return 0;
    }

    /// <summary>Returns the text of a formula with which programs keep a spreadsheet from changing it: <c>="007"</c>.</summary>
    private ReadOnlySpan<byte> TextOf(ReadOnlySpan<byte> cell) => cell switch
    {
        _ when Kind is null => cell,
        [(byte)'=', (byte)'"', .. var formula, (byte)'"'] when !formula.Contains((byte)'"') => formula,
        _ => cell,
    };
}
