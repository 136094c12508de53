using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Values;

public sealed partial class TimeTextProperties
{
    private const int Seed = 1;

    /// <summary>Indexes store these keys, so the grammar of each collation is fixed.</summary>
    [Theory]
    [InlineData(Collation.Rfc3339)]
    [InlineData(Collation.ShortOffsets)]
    [InlineData(Collation.Unicode)]
    public void The_keys_of_generated_strings_are_those_of_a_naive_parser(Collation collation)
    {
        var instants = 0;
        foreach (var text in GeneratedTimes.Draw(50_000, Seed))
        {
            var key = Encoding.UTF8.GetString(ValueKey.TextOf(InstantKey.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(text)), collation)));

            Assert.Equal((text, NaiveInstant(text, collation) ?? text), (text, key));
            instants += key == text ? 0 : 1;
        }

        Assert.InRange(instants, 100, 25_000);
    }

    private static string? NaiveInstant(string text, Collation collation)
    {
        var time = Instant().Match(text).Groups;
        var isShort = time["short"].Success;
        var isKnown = (!isShort || collation >= Collation.ShortOffsets) && (!time["zone"].Success || collation >= Collation.Unicode);
        var lacksSeconds = !time["seconds"].Success && (isShort || time["separator"].Value == " ");
        var minute = $"{time["day"]} {time["minute"]}";
        if (!isKnown || lacksSeconds || time["time"].Length > 64
            || !DateTime.TryParseExact(minute, "yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var local))
        {
            return null;
        }

        var offset = new TimeSpan(NumberOf(time["hours"]), NumberOf(time["minutes"]), 0);
        var ticks = local.Ticks - (time["sign"].Value == "-" ? -offset : offset).Ticks;
        var seconds = (time["seconds"].Success ? time["seconds"].Value : ":00") + time["fraction"].Value.TrimEnd('0').TrimEnd('.');
        return ticks < 0 || ticks > DateTime.MaxValue.Ticks
            ? null
            : new DateTime(ticks).ToString("yyyy-MM-dd'T'HH:mm", CultureInfo.InvariantCulture) + $"{seconds}\0";
    }

    private static int NumberOf(Group digits) => digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(
        """
        ^(?<time>(?<day>\d{4}-\d\d-\d\d) (?<separator>[Tt\ ]) (?<minute>([01]\d|2[0-3]):\d\d)
        ((?<seconds>:([0-5]\d|60)) (?<fraction>\.\d+)?)?
        ([Zz] | (?<sign>[-+]) (?<hours>[01]\d|2[0-3]) (:(?<minutes>[0-5]\d) | (?<short>(?<minutes>[0-5]\d)?))))
        (?<zone>\[ !* [-+A-Za-z] [-+A-Za-z0-9_./:=!]* \])* \z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Instant();
}
