using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>format</c>: dates and times of RFC 3339, mailboxes of RFC 5321, and UUIDs of RFC 9562.</summary>
internal sealed class FormatKeyword : Assertion
{
    private const int CalendarCost = 80;
    private const int MinutesPerDay = 24 * 60;

    private const string Day = @"\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])";
    private const string Minute = @"([01]\d|2[0-3]):[0-5]\d";
    private const string Atom = @"[\w!#$%&'*+/=?^`{|}~-]+";
    private const string QuotedName = """
        "([ !#-\[\]-~]|\\[ -~])*"
        """;

    private const string Label = "[A-Za-z0-9]+(-+[A-Za-z0-9]+)*";
    private const string Octet = @"(25[0-5]|2[0-4]\d|[01]?\d?\d)";
    private const string Address = $@"\[({Octet}(\.{Octet}){{3}}|IPv6:[0-9A-Fa-f]*:[0-9A-Fa-f:.]+)\]";
    private const string Hex = "[0-9A-Fa-f]";

    private static readonly Dictionary<string, FormatKeyword> Formats = new()
    {
        ["date"] = new($"^{Day}$", "a date such as 2030-12-31", DayExists),
        ["date-time"] = new(
            $@"^{Day}[Tt]{Minute}:([0-5]\d|60)(\.\d+)?([Zz]|[+-]{Minute})$",
            "a date and a time with Z or an offset, such as 2030-12-31T18:30:00Z",
            text => DayExists(text) && SecondExists(text)),
        ["email"] = new(
            $@"^({Atom}(\.{Atom})*|{QuotedName})@({Label}(\.{Label})*|{Address})$",
            "an e-mail address such as ada@example.com"),
        ["uuid"] = new($"^{Hex}{{8}}(-{Hex}{{4}}){{3}}-{Hex}{{12}}$", "a UUID such as 123e4567-e89b-42d3-a456-426614174000"),
    };

    private readonly Pattern _syntax;
    private readonly string _description;
    private readonly Func<ReadOnlySpan<byte>, bool>? _isInCalendar;

    private FormatKeyword(string syntax, string description, Func<ReadOnlySpan<byte>, bool>? isInCalendar = null)
        : base(JsonTypes.String)
    {
        var unlimited = new WorkBudget(long.MaxValue);
        _syntax = new(Encoding.ASCII.GetBytes(syntax), unlimited, unlimited);
        _description = description;
        _isInCalendar = isInCalendar;
    }

    /// <summary>Returns null for a format that is not checked.</summary>
    public static FormatKeyword? Find(string name) => Formats.GetValueOrDefault(name);

    protected override bool Holds(Evaluation run, int value)
    {
        if (!run.Matches(_syntax, value))
        {
            return false;
        }

        return _isInCalendar is null || (run.Budget.Spend(CalendarCost) && _isInCalendar(run.Document.TextOf(value)));
    }

    protected override string Describe(Evaluation run, int value) => $"The string must be {_description}.";

    private static bool DayExists(ReadOnlySpan<byte> text)
    {
        // The calendar repeats after 400 years, and .NET has no year 0.
        var year = (TwoDigits(text) * 100) + TwoDigits(text[2..]);
        return TwoDigits(text[8..]) <= DateTime.DaysInMonth(2000 + (year % 400), TwoDigits(text[5..]));
    }

    /// <summary>A leap second can only be the last one of a day in UTC.</summary>
    private static bool SecondExists(ReadOnlySpan<byte> text)
    {
        if (TwoDigits(text[17..]) < 60)
        {
            return true;
        }

        var hasOffset = char.IsAsciiDigit((char)text[^1]);
        var offset = hasOffset ? Minutes(text[^5..]) : 0;
        var minuteInUtc = Minutes(text[11..]) + (text[^6] == '-' ? offset : -offset);
        return (minuteInUtc + 1) % MinutesPerDay == 0;
    }

    private static int Minutes(ReadOnlySpan<byte> time) => (TwoDigits(time) * 60) + TwoDigits(time[3..]);

    private static int TwoDigits(ReadOnlySpan<byte> text) => ((text[0] - '0') * 10) + (text[1] - '0');
}
