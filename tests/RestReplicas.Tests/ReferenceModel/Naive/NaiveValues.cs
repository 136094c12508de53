namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>How values are compared and sorted, for numbers that fit in a decimal. <c>default</c> is a missing value.</summary>
internal static partial class NaiveValues
{
    private const int SortedBytes = 255;
    private const int Newest = ClusterLevel.Newest;

    public static string TypeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.True or JsonValueKind.False => "bool",
        var kind => $"{kind}".ToLowerInvariant(),
    };

    public static bool AreEqual(JsonElement a, JsonElement b, int level = Newest) => a.ValueKind == b.ValueKind && a.ValueKind switch
    {
        JsonValueKind.Number => a.GetDecimal() == b.GetDecimal(),
        JsonValueKind.String => Instant(a.GetString()!, level) == Instant(b.GetString()!, level),
        JsonValueKind.Array => a.GetArrayLength() == b.GetArrayLength()
            && a.EnumerateArray().Zip(b.EnumerateArray()).All(pair => AreEqual(pair.First, pair.Second, level)),
        JsonValueKind.Object => a.GetPropertyCount() == b.GetPropertyCount()
            && a.EnumerateObject().All(field => AreEqual(field.Value, FieldOf(b, field.Name), level)),
        _ => true,
    };

    public static JsonElement FieldOf(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var field) ? field : default;

    /// <summary>Follows a path of names and positions, without entering the elements of arrays.</summary>
    public static JsonElement At(JsonElement document, string path) => path.Split('.').Aggregate(document, (value, name) =>
        value.ValueKind == JsonValueKind.Array && int.TryParse(name, CultureInfo.InvariantCulture, out var position)
            ? value.EnumerateArray().ElementAtOrDefault(position)
            : FieldOf(value, name));

    /// <summary>Compares a value with the bound of a range. Returns null if their types differ.</summary>
    public static int? CompareWithBound(JsonElement value, JsonElement bound, int level = Newest)
    {
        if (TypeOf(value) != TypeOf(bound))
        {
            return null;
        }

        if (bound.ValueKind != JsonValueKind.String)
        {
            return CompareSorted(value, bound);
        }

        var text = WithT(value.GetString()!);
        var limit = WithT(bound.GetString()!);
        if (DayOrMonth().IsMatch(limit) && text.StartsWith(limit, StringComparison.Ordinal))
        {
            return 0;
        }

        var isLocal = TimeOfDay().Match(limit) is { Success: true } local && local.Length == limit.Length;
        var hasOffset = Instant(limit, level) != limit;
        if (isLocal && TimeOfDay().IsMatch(text))
        {
            return ClockOf(text).CompareTo(ClockOf(limit));
        }

        if ((isLocal || hasOffset) && level >= ClusterLevel.UnicodeCollation && DayOrMonth().IsMatch(text))
        {
            return DateTime.Parse(text, CultureInfo.InvariantCulture).CompareTo(ClockOf(limit));
        }

        return CompareBytes(hasOffset ? Instant(text, level) : text, Instant(limit, level), int.MaxValue);
    }

    /// <summary>Whether a sort cannot order two values, because they are strings that differ only after its limit.</summary>
    public static bool AreTwins(JsonElement a, JsonElement b) =>
        (a.ValueKind, b.ValueKind) is (JsonValueKind.String, JsonValueKind.String)
        && CompareBytes(a.GetString()!, b.GetString()!, SortedBytes) == 0
        && a.GetString() != b.GetString();

    public static int CompareSorted(JsonElement a, JsonElement b, int level = Newest) => (a.ValueKind, b.ValueKind) switch
    {
        (JsonValueKind.Number, JsonValueKind.Number) => a.GetDecimal().CompareTo(b.GetDecimal()),
        (JsonValueKind.String, JsonValueKind.String) =>
            CompareBytes(Instant(a.GetString()!, level), Instant(b.GetString()!, level), int.MaxValue),
        _ => Rank(a).CompareTo(Rank(b)),
    };

    /// <summary>Groups are sorted by whole strings, and by times as they are written.</summary>
    public static int CompareGrouped(JsonElement a, JsonElement b) => (a.ValueKind, b.ValueKind) switch
    {
        (JsonValueKind.String, JsonValueKind.String) => CompareBytes(a.GetString()!, b.GetString()!, int.MaxValue),
        _ => CompareSorted(a, b),
    };

    /// <summary>Returns a time with an offset in UTC, as a string that sorts as the instant does, and any other string as it is.</summary>
    public static string Instant(string text, int level = Newest)
    {
        var time = level >= ClusterLevel.UnicodeCollation ? text.Split('[')[0] : text;
        var isInstant = (level >= ClusterLevel.Instants && TimeWithOffset().IsMatch(time))
            || (level >= ClusterLevel.ShortOffsets && TimeWithShortOffset().IsMatch(time));
        if (!isInstant)
        {
            return text;
        }

        var utc = DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).UtcDateTime;
        return utc.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture) + "\0";
    }

    /// <summary>The letters that the tests have, as people without an accent on their keyboard write them.</summary>
    public static string Folded(string text) => text.ToLowerInvariant().Replace("\u0301", "").Replace("\u0308", "")
        .Replace('é', 'e').Replace('ü', 'u').Replace('ø', 'o').Replace('ł', 'l').Replace("ß", "ss").Replace('ı', 'i').Replace('İ', 'i');

    /// <summary>Replaces the space between each date and its time of day.</summary>
    public static string WithT(string text) => SpaceAfterDate().Replace(text, "T");

    private static DateTime ClockOf(string time) => DateTime.Parse(TimeOfDay().Match(time).Value, CultureInfo.InvariantCulture);

    private static int CompareBytes(string a, string b, int length) => Bytes(a, length).SequenceCompareTo(Bytes(b, length));

    private static ReadOnlySpan<byte> Bytes(string text, int length)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return bytes.AsSpan(0, Math.Min(length, bytes.Length));
    }

    private static int Rank(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined => 0,
        JsonValueKind.Null => 1,
        JsonValueKind.False => 2,
        JsonValueKind.True => 3,
        JsonValueKind.Number => 4,
        JsonValueKind.String => 5,
        JsonValueKind.Array => 6,
        _ => 7,
    };

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)\z")]
    private static partial Regex TimeWithOffset();

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?[+-]\d\d(\d\d)?\z")]
    private static partial Regex TimeWithShortOffset();

    [GeneratedRegex(@"^\d{4}-\d\d(-\d\d)?\z")]
    private static partial Regex DayOrMonth();

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?")]
    private static partial Regex TimeOfDay();

    [GeneratedRegex(@"(?<=\d{4}-\d\d-\d\d) (?=\d)")]
    private static partial Regex SpaceAfterDate();
}
