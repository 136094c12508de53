namespace RestReplicas.Operations.Import.Cells;

/// <summary>One way to read a cell: it recognises cells of one kind, and converts them to JSON.</summary>
internal abstract class CellReader
{
    /// <summary>The maximum length of a cell, in characters and in bytes. Longer cells are text.</summary>
    public const int MaxLength = 64;

    private static readonly CellReader[] Numbers = [NumberReader.Point, NumberReader.Comma];
    private static readonly CellReader[] Booleans = [BooleanReader.Values];
    private static readonly CellReader[] Dates = [DateReader.DayFirst, DateReader.MonthFirst];
    private static readonly CellReader[][] Kinds = [Numbers, Booleans, Dates];

    /// <summary>
    /// Returns the readers of a kind: two if cells can be ambiguous, such as <c>1.234</c> and <c>01/02/2024</c>; none for text.
    /// </summary>
    public static IReadOnlyList<CellReader> Of(ColumnKind kind) => kind switch
    {
        ColumnKind.Number => Numbers,
        ColumnKind.Boolean => Booleans,
        ColumnKind.Date => Dates,
        _ => [],
    };

    /// <summary>Reads a cell whose kind is unknown, with the first reader that can read it.</summary>
    public static Reading ReadAny(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        foreach (var readers in Kinds)
        {
            var reading = readers[0].Read(cell, json);
            if (reading.Length == 0 && readers[0].MayBeAmbiguous(cell))
            {
                reading = readers[1].Read(cell, json);
            }

            if (reading.Length > 0)
            {
                return reading;
            }
        }

        return default;
    }

    /// <param name="cell">In UTF-8, without spaces around it.</param>
    /// <param name="json">Takes the value; at least <see cref="MaxLength"/> bytes.</param>
    public abstract Reading Read(ReadOnlySpan<byte> cell, Span<byte> json);

    /// <summary>Whether this kind has a second reader whose result for the cell may differ. If not, one reading is enough.</summary>
    public virtual bool MayBeAmbiguous(ReadOnlySpan<byte> cell) => false;
}

/// <summary>The result of reading a cell.</summary>
/// <param name="Length">The length of the JSON; 0 if this reader cannot read the cell.</param>
/// <param name="Decimals">The number of digits after the decimal separator.</param>
/// <param name="Unit">The text beside the digits, such as <c>kg</c> or <c>$</c>.</param>
internal readonly record struct Reading(int Length, Caveats Caveats = Caveats.None, int Decimals = 0, string? Unit = null)
{
    /// <summary>Whether the value says all that the cell says, without a look at its column.</summary>
    public bool IsPlain => (Caveats & (Caveats.Loses | Caveats.Spaced)) == 0 && Unit is null;
}

/// <summary>The reasons why a cell may mean something other than the value read from it.</summary>
[Flags]
internal enum Caveats
{
    None = 0,

    /// <summary>The value loses information: <c>007</c>, <c>+49301234</c>, <c>RM-101</c>, or digits that programs do not keep.</summary>
    Loses = 1,

    /// <summary>
    /// The value loses a trailing zero: <c>1.10</c>. Amounts do not need it, but beside a <c>1.9</c> it is a version number.
    /// </summary>
    EndsWithZero = 2,

    /// <summary>Groups of digits with ordinary spaces between them, as in phone numbers: <c>123 456</c>.</summary>
    Spaced = 4,

    /// <summary>A long number as a spreadsheet shows it: <c>1.23457E+12</c>. Its last digits are lost.</summary>
    Shortened = 8,

    /// <summary>A year of two digits: <c>31.01.24</c>.</summary>
    ShortYear = 16,

    /// <summary>Letters before the digits, as in an amount or a code: <c>RM 101</c>.</summary>
    Lettered = 32,
}
