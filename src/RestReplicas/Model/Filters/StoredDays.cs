using RestReplicas.Model.Values;

namespace RestReplicas.Model.Filters;

/// <summary>
/// Compares stored days and months with a bound that is a time of day. A day is its midnight in the bound's offset. Only the bound's own
/// day and the next can sort on the wrong side of the bound, so their keys are added to the range or taken out of it.
/// </summary>
internal sealed class StoredDays
{
    private readonly List<KeyRange> _passing = [];
    private readonly List<KeyRange> _failing = [];

    /// <summary>Returns null unless the bound is an instant, or a time of day without an offset.</summary>
    /// <param name="relation">gt, gte, lt or lte.</param>
    public static StoredDays? Beside(byte[] bound, string relation, bool isFromUrl)
    {
        if (!InstantKey.MayBeTime(bound) && ValueKey.TextOf(bound).Length != TimeText.MinuteLength)
        {
            return null;
        }

        byte[] key = [.. bound];
        if (isFromUrl)
        {
            InstantKey.RestorePlus(key);
        }

        var time = new TimeText(ValueKey.TextOf(key));
        if (time is not { IsLocal: true, IsValid: true } && !InstantKey.IsInstant(time, Collations.Newest))
        {
            return null;
        }

        var isMidnight = time is { Hour: 0, Minute: 0 } && time.CanonicalSeconds.SequenceEqual(":00"u8);
        var day = DateOnly.FromDateTime(time.LocalMinute);
        var days = new StoredDays();
        days.Add(day, passes: isMidnight ? relation is "gte" or "lte" : relation is "lt" or "lte");
        if (day < DateOnly.MaxValue)
        {
            days.Add(day.AddDays(1), passes: relation is "gt" or "gte");
        }

        return days;
    }

    public IReadOnlyList<KeyRange> Correct(IEnumerable<KeyRange> ranges) =>
        KeyRange.Subtract(KeyRange.Merge([.. ranges, .. _passing]), _failing);

    private void Add(DateOnly day, bool passes)
    {
        var text = Encoding.ASCII.GetBytes(day.ToString("O", CultureInfo.InvariantCulture));
        var keys = passes ? _passing : _failing;
        if (day.Day == 1)
        {
            keys.Add(KeyRange.Of(ValueKey.OfString(text.AsSpan(0, TimeText.MonthLength))));
        }

        keys.Add(KeyRange.Of(ValueKey.OfString(text)));
    }
}
