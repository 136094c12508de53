using NodaTime;

namespace RestReplicas.Model.Aggregations;

public enum TimeUnit
{
    Year,
    Month,
    Week,
    Day,
    Hour,
}

/// <summary>A path whose values define groups.</summary>
/// <param name="Unit">The periods by which times are grouped; null to group by whole values of any type.</param>
public sealed record GroupPath(FieldPath Path, TimeUnit? Unit)
{
    private static readonly byte[] NullKey = [(byte)ValueKey.Kind.Null];

    /// <summary>The zone whose periods group the times that have an offset; null to group all by their text.</summary>
    public DateTimeZone? Zone { get; init; }

    /// <summary>
    /// The key of a row's group. Rows whose value is missing, an array or an object are in the group of null; with a
    /// <see cref="Unit"/>, also those whose value is not a time.
    /// </summary>
    /// <param name="key">The key of the value at the path.</param>
    public byte[] GroupOf(byte[] key)
    {
        if (Path == FieldPath.UpdatedAt)
        {
            key = ValueKey.OfString(Encoding.UTF8.GetBytes(Rfc3339.Of(ValueKey.TimeOf(key))));
        }

        if (Unit is null)
        {
            return (ValueKey.Kind)key[0] is ValueKey.Kind.Missing or ValueKey.Kind.Array or ValueKey.Kind.Object ? NullKey : key;
        }

        var time = ValueKey.TextOf(Zone is null ? key : ZonedTime.ToLocal(key, Zone));
        return Unit switch
        {
            TimeUnit.Year => BeginningOf(time, TimeText.YearLength),
            TimeUnit.Month => BeginningOf(time, TimeText.MonthLength),
            TimeUnit.Day => BeginningOf(time, TimeText.DayLength),
            TimeUnit.Hour => BeginningOf(time, TimeText.HourLength),
            _ => WeekOf(ValueKey.TextOf(BeginningOf(time, TimeText.DayLength))),
        };
    }

    /// <summary>Returns the key of a time's first fields, or the key of null if it lacks them.</summary>
    private static byte[] BeginningOf(ReadOnlySpan<byte> time, int length)
    {
        var hasMoreDigits = time.Length > length && char.IsAsciiDigit((char)time[length]);
        if (hasMoreDigits || time.Length < length || new TimeText(time[..length]).FittingLength < length)
        {
            return NullKey;
        }

        var key = ValueKey.OfString(time[..length]);
        if (length > TimeText.DayLength)
        {
            key[1 + TimeText.DayLength] = (byte)'T';
        }

        return key;
    }

    /// <summary>Returns the key of a day's week in ISO 8601, such as <c>2026-W53</c>.</summary>
    private static byte[] WeekOf(ReadOnlySpan<byte> text)
    {
        if (!DateOnly.TryParseExact(Encoding.ASCII.GetString(text), "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day))
        {
            return NullKey;
        }

        var week = string.Create(CultureInfo.InvariantCulture, $"{ISOWeek.GetYear(day):D4}-W{ISOWeek.GetWeekOfYear(day):D2}");
        return ValueKey.OfString(Encoding.ASCII.GetBytes(week));
    }
}
