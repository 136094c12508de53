using System.Numerics;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>The kind of a number, by the format of its cell in a workbook.</summary>
internal enum NumberMeaning
{
    Number,

    /// <summary>The cell is formatted as text: its content is text, even if it has only digits.</summary>
    Text,

    /// <summary>Days since the beginning of 1900 or 1904.</summary>
    Date,

    /// <summary>A number of days that is shown only as a time: a time of day, or a duration of less than a day.</summary>
    Time,

    /// <summary>A duration in hours, which may be longer than a day: <c>255:10</c>.</summary>
    Duration,
}

/// <summary>
/// Determines from a cell's format what its number means. A date that is stored as a number differs from other numbers only in its format.
/// </summary>
internal static partial class CellFormat
{
    /// <summary>
    /// A cell that is formatted as a time contains a number of days. Below this limit, it is a sum of hours; otherwise, a date with a time.
    /// </summary>
    private const double MaxDaysOfHours = 1000;

    private const double AfterYear9999 = 2_958_466;

    /// <param name="id">The format's id. Ids up to 163 have the same meaning in all workbooks, and usually no code.</param>
    public static NumberMeaning Of(int id, string? code) => (id, code) switch
    {
        (49, _) or (_, "@") => NumberMeaning.Text,
        (_, not null) when Elapsed().IsMatch(code) => NumberMeaning.Duration,
        (_, not null) => Literals().Replace(code, "").Split(';')[0] switch
        {
            var shown when shown.AsSpan().ContainsAny("yYdD") => NumberMeaning.Date,
            var shown when shown.AsSpan().ContainsAny("hHsS") => NumberMeaning.Time,
            var shown when shown.Contains('m', StringComparison.OrdinalIgnoreCase) => NumberMeaning.Date,
            _ => NumberMeaning.Number,
        },
        (46 or 79, _) => NumberMeaning.Duration,
        ((>= 18 and <= 21) or 45 or 47, _) => NumberMeaning.Time,

        // The ids from 27 on are used in East Asia and Thailand.
        ((>= 14 and <= 17) or 22 or (>= 27 and <= 36) or (>= 50 and <= 58) or (>= 71 and <= 81), _) => NumberMeaning.Date,
        _ => NumberMeaning.Number,
    };

    /// <summary>Returns a number in the form that the cell shows, but without rounding it as the cell does.</summary>
    /// <param name="stored">The number as the workbook has it.</param>
    /// <param name="is1904">Whether days are counted from 1904, as old versions for the Mac did.</param>
    public static (ColumnKind Kind, string Text) Read(string stored, double number, NumberMeaning meaning, bool is1904)
    {
        if (meaning <= NumberMeaning.Text || (meaning != NumberMeaning.Duration && number is < 0 or >= AfterYear9999))
        {
            return (ColumnKind.Number, WriteNumber(stored, number));
        }

        var time = TimeSpan.FromMilliseconds(Math.Round(Math.Abs(number) * TimeSpan.MillisecondsPerDay));
        if (meaning == NumberMeaning.Duration || number is > 0 and < 1 || (meaning == NumberMeaning.Time && number < MaxDaysOfHours))
        {
            var fraction = DateReader.FractionOf(time.Milliseconds);
            return (ColumnKind.Text, $"{(number < 0 ? "-" : "")}{(long)time.TotalHours:00}:{time:mm\\:ss}{fraction}");
        }

        // Excel counts a 29 February 1900, which did not exist, as day 60.
        var dayZero = new DateTime(1899, 12, number < 60 ? 31 : 30);
        var first = is1904 ? new DateTime(1904, 1, 1) : dayZero;
        return (ColumnKind.Date, Write(first + time));
    }

    public static string Write(DateTime moment) =>
        moment.ToString(moment.TimeOfDay == default ? "yyyy-MM-dd" : "yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture)
        + DateReader.FractionOf(moment.Millisecond);

    /// <summary>An integer keeps all its digits. A fraction gets the 15 that spreadsheets show, without the errors of rounding.</summary>
    private static string WriteNumber(string stored, double number)
    {
        if (BigInteger.TryParse(stored, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer))
        {
            return integer.ToString(CultureInfo.InvariantCulture);
        }

        return number.ToString(double.IsInteger(number) ? "R" : "G15", CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"\[(h+|m+|s+)\]", RegexOptions.IgnoreCase)]
    private static partial Regex Elapsed();

    /// <summary>Matches literal text, and the parts in brackets: colours, conditions, countries.</summary>
    [GeneratedRegex("""
        "[^"]*"?|\[[^\]]*\]|[\\_*].
        """)]
    private static partial Regex Literals();
}
