using System.Numerics;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>
/// A kind that a column may have. Starts with all readers of the kind, and removes those that cannot read one of its cells.
/// </summary>
internal sealed class Candidate(ColumnKind kind)
{
    /// <summary>The number of characters after which an example is cut.</summary>
    public const int MaxExample = 40;

    private readonly List<CellReader> _survivors = [.. CellReader.Of(kind)];
    private readonly byte[] _other = new byte[CellReader.MaxLength];
    private long _units;
    private uint _decimals;
    private bool _hasCommaOrMinus;

    public ColumnKind Kind => kind;

    /// <summary>The number of cells that are of this kind.</summary>
    public long Count { get; private set; }

    /// <summary>The first cell of this kind.</summary>
    public (string Text, long Line) Example { get; private set; } = ("", 0);

    /// <summary>The first cell for which the readers return different values.</summary>
    public (string Text, long Line)? Ambiguous { get; private set; }

    /// <summary>The first cell that only one of the readers can read.</summary>
    public (string Text, long Line)? Deciding { get; private set; }

    /// <summary>The first cell that may mean something other than the value read from it.</summary>
    public (string Text, long Line) WithCaveat { get; private set; } = ("", 0);

    /// <summary>The first cell that a spreadsheet may have shortened.</summary>
    public (string Text, long Line) Shortened { get; private set; } = ("", 0);

    /// <summary>Whether a workbook marks some cells as this kind.</summary>
    public bool IsCertain { get; private set; }

    /// <summary>The unit beside the numbers; null if there is none, or if there are several.</summary>
    public string? Unit { get; private set; }

    public Caveats Caveats { get; private set; }

    /// <summary>The readers that have read every cell of this kind; none if no reader can read them all.</summary>
    public IReadOnlyList<CellReader> Survivors => _survivors;

    /// <summary>Whether the values would lose information that the cells have.</summary>
    public bool Loses => Caveats.HasFlag(Caveats.Loses) || (_units > 0 ? HasDifferentUnits : MayBePhoneNumbers || MayBeVersionNumbers);

    /// <summary>Whether the decimals are those of version numbers: <c>1.10</c> beside <c>1.9</c>.</summary>
    public bool HasDecimalsOfVersions => _units == 0 && Caveats.HasFlag(Caveats.EndsWithZero) && BitOperations.PopCount(_decimals) > 1;

    /// <summary>Whether the cells are whole numbers after letters, such as <c>RM 101</c>.</summary>
    public bool MayBeCodes => Caveats.HasFlag(Caveats.Lettered) && _decimals == 0;

    /// <summary>Whether no cell has a unit or a second decimal, so that <c>2,4</c> may be a list of two numbers.</summary>
    public bool MayBeLists => _units == 0 && _decimals == 1u << 1;

    private bool HasDifferentUnits => Unit is null || _units < Count;

    private bool MayBePhoneNumbers => Caveats.HasFlag(Caveats.Spaced) && _decimals == 0;

    private bool MayBeVersionNumbers => HasDecimalsOfVersions && !_hasCommaOrMinus;

    /// <param name="json">Takes the value; at least <see cref="CellReader.MaxLength"/> bytes.</param>
    /// <returns>The length of the value; 0 if the cell is not of this kind.</returns>
    public int Read(ReadOnlySpan<byte> cell, long line, Span<byte> json)
    {
        var readers = CellReader.Of(kind);
        var first = readers[0].Read(cell, json);
        var mayDiffer = readers[0].MayBeAmbiguous(cell);
        var second = mayDiffer ? readers[1].Read(cell, _other) : default;
        var reading = first.Length > 0 ? first : second;
        if (reading.Length == 0)
        {
            return 0;
        }

        if (first.Length == 0 || (mayDiffer && second.Length == 0))
        {
            Deciding ??= (Shorten(cell), line);
            _survivors.Remove(readers[first.Length == 0 ? 0 : 1]);
            _other.AsSpan(0, second.Length).CopyTo(json);
        }
        else if (mayDiffer && !json[..first.Length].SequenceEqual(_other.AsSpan(0, second.Length)))
        {
            Ambiguous ??= (Shorten(cell), line);
            reading = reading with { Caveats = Caveats.None, Decimals = 0 };
        }

        if (WithCaveat.Line == 0 && (reading.Caveats != Caveats.None || reading.Unit is not null))
        {
            WithCaveat = (Shorten(cell), line);
        }

        if (Shortened.Line == 0 && reading.Caveats.HasFlag(Caveats.Shortened))
        {
            Shortened = (Shorten(cell), line);
        }

        Caveats |= reading.Caveats;
        _hasCommaOrMinus |= json[0] == '-' || cell.Contains((byte)',');
        _decimals |= reading.Decimals > 0 ? 1u << reading.Decimals : 0;
        if (reading.Unit is { } unit)
        {
            Unit = _units == 0 || unit == Unit ? unit : null;
            _units++;
        }

        Add(cell, line);
        return reading.Length;
    }

    public void Add(ReadOnlySpan<byte> cell, long line, bool isCertain = false)
    {
        IsCertain |= isCertain;
        if (Count++ == 0)
        {
            Example = (Shorten(cell), line);
        }
    }

    private static string Shorten(ReadOnlySpan<byte> cell)
    {
        var text = Encoding.UTF8.GetString(cell);
        return text.Length > MaxExample ? text[..MaxExample] + "…" : text;
    }
}
