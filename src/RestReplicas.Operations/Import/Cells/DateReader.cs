namespace RestReplicas.Operations.Import.Cells;

/// <summary>Converts dates from usual formats to ISO 8601. A time keeps its offset.</summary>
/// <param name="dayFirst">Whether the day comes first in dates like 01/02/2024.</param>
internal sealed class DateReader(bool dayFirst) : CellReader
{
    public static readonly DateReader DayFirst = new(dayFirst: true);
    public static readonly DateReader MonthFirst = new(dayFirst: false);

    /// <summary>Numbers up to this one are years, not dates.</summary>
    private const int LastYear = 2100;

    private static readonly SearchValues<byte> Decimal = SearchValues.Create("0123456789."u8);

    /// <summary>The numbers of the months, by their names and by abbreviations with at least three letters.</summary>
    private static readonly Dictionary<string, int> Months = NumberMonths(
        "january januar janvier enero gennaio janeiro januari",
        "february februar février febrero febbraio fevereiro februari",
        "march märz mars marzo março maart mrt",
        "april avril abril aprile",
        "may mai mayo maggio maio mei maj",
        "june juni juin junio giugno junho",
        "july juli juillet julio luglio julho",
        "august août agosto augustus augusti",
        "september septembre septiembre settembre setembro",
        "october oktober octobre octubre ottobre outubro",
        "november novembre noviembre novembro",
        "december dezember décembre diciembre dicembre dezembro desember");

    /// <summary>
    /// Reads a date that is a number: <c>45322</c> days after 1899-12-30, as spreadsheets store dates, or <c>20240131</c>.
    /// </summary>
    public static DateTime? DayOf(double number)
    {
        if (number is > LastYear and < 2_958_466)
        {
            return DateTime.FromOADate(number);
        }

        var digits = number.ToString(CultureInfo.InvariantCulture);
        return DateTime.TryParseExact(digits, "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) ? day : null;
    }

    /// <summary>Returns the text after the seconds.</summary>
    public static string FractionOf(int milliseconds) => milliseconds == 0 ? "" : $".{milliseconds:000}";

    public override Reading Read(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        if (cell.Length is < 4 or > MaxLength || cell.IndexOfAnyInRange((byte)'0', (byte)'9') is < 0 or > 12)
        {
            return default;
        }

        Span<char> buffer = stackalloc char[MaxLength];
        ReadOnlySpan<char> text = buffer[..Encoding.UTF8.GetChars(cell, buffer)];
        if (ReadDay(ref text) is not { } day)
        {
            return ReadNumber(cell, json);
        }

        text = text.TrimStart(" T,");
        if (text.IsEmpty)
        {
            return Write(day.Date, json, suffix: null) with { Caveats = day.Caveats };
        }

        if (ClockTime.Read(text.ToString()) is not { } time)
        {
            return default;
        }

        return Write(day.Date + time.Time, json, time.Suffix) with { Caveats = day.Caveats };
    }

    /// <summary>The order of day and month matters only if the cell begins with one or two digits.</summary>
    public override bool MayBeAmbiguous(ReadOnlySpan<byte> cell) => cell.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is 1 or 2;

    /// <param name="months">For each month, its names with spaces between them.</param>
    private static Dictionary<string, int> NumberMonths(params string[] months)
    {
        var numbers = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, names) in months.Index())
        {
            foreach (var name in names.Split(' '))
            {
                for (var length = 3; length <= name.Length; length++)
                {
                    numbers.TryAdd(name[..length], index + 1);
                }
            }
        }

        return numbers;
    }

    private static Reading ReadNumber(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        if (cell.ContainsAnyExcept(Decimal)
            || !double.TryParse(cell, CultureInfo.InvariantCulture, out var number)
            || DayOf(number) is not { } day)
        {
            return default;
        }

        return Write(day, json, suffix: day.TimeOfDay > TimeSpan.Zero ? FractionOf(day.Millisecond) : null);
    }

    /// <param name="suffix">The text after the seconds; null if there is no time.</param>
    private static Reading Write(DateTime moment, Span<byte> json, string? suffix)
    {
        json[0] = (byte)'"';
        moment.TryFormat(json[1..], out var length, suffix is null ? "yyyy-MM-dd" : "yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture);
        return new(length + 1 + Encoding.ASCII.GetBytes(suffix + '"', json[(length + 1)..]));
    }

    private (DateTime Date, Caveats Caveats)? ReadDay(ref ReadOnlySpan<char> text)
    {
        var a = Part.Take(ref text);
        if (a.Value == 0)
        {
            return null; // neither a month's name nor a number that can begin a date
        }

        var b = Part.Take(ref text);
        var c = Part.Take(ref text);
        var hasDateSeparators = a.Separator == '年' || (a.Separator == b.Separator && a.Separator is '.' or '/' or '-');
        if (a.Digits > 0 && b.Digits > 0 && !hasDateSeparators)
        {
            return null;
        }

        var isYearFirst = a.Digits == 4;
        if (isYearFirst)
        {
            // 3400-1-2 is the number of a part, but 2024-1-2 is a date.
            var isPartNumber = a.Value is < 1900 or > 2099 && (b.Digits == 1 || c.Digits == 1);
            return isPartNumber ? null : Create(year: a, month: b, day: c);
        }

        if (text is ['г' or 'р', ..])
        {
            text = text[1..].TrimStart('.'); // 31.01.2024 г. has the word for "year"
        }

        var isDayFirst = a.Digits > 0 && (b.Digits == 0 || a.Separator == '.' || dayFirst);
        return isDayFirst ? Create(year: c, month: b, day: a) : Create(year: c, month: a, day: b);
    }

    private static (DateTime Date, Caveats Caveats)? Create(Part year, Part month, Part day)
    {
        if (year.Digits is not (2 or 4) || month.Digits > 2 || day.Digits is not (1 or 2))
        {
            return null;
        }

        var full = year.Digits == 2 ? CultureInfo.InvariantCulture.Calendar.ToFourDigitYear(year.Value) : year.Value;
        var exists = full > 0 && month.Value is >= 1 and <= 12 && day.Value >= 1 && day.Value <= DateTime.DaysInMonth(full, month.Value);
        if (!exists)
        {
            return null;
        }

        return (new DateTime(full, month.Value, day.Value), year.Digits == 2 ? Caveats.ShortYear : Caveats.None);
    }

    /// <summary>A number or the name of a month.</summary>
    /// <param name="Digits">0 for a name.</param>
    /// <param name="Separator">The character after it; a space only if there is no other.</param>
    private readonly record struct Part(int Value, int Digits, char Separator)
    {
        public static Part Take(ref ReadOnlySpan<char> text)
        {
            var value = 0;
            var digits = 0;
            while (digits < text.Length && digits < 5 && char.IsAsciiDigit(text[digits]))
            {
                value = (value * 10) + text[digits++] - '0';
            }

            var letters = 0;
            while (digits == 0 && letters < text.Length && char.IsLetter(text[letters]))
            {
                letters++;
            }

            if (digits == 0 && Months.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..letters], out var month))
            {
                value = month;
            }

            var rest = text[(digits + letters)..];
            text = rest.TrimStart(" \u00a0\u202f.,/-年月日");
            var separator = rest[..^text.Length].Trim(" \u00a0\u202f") is [var sign, ..] ? sign : ' ';
            text = text.StartsWith("de ") ? text[3..] : text; // 31 de enero de 2024
            return new(value, digits, separator);
        }
    }
}
