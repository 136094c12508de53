namespace RestReplicas.Tests.Model.Naive;

/// <summary>The rules of filters and sorting once more, as plainly as they can be said, for documents whose numbers fit in a decimal.</summary>
internal static partial class NaiveQuery
{
    /// <summary>The same in a cluster of a level, which may compare times as instants.</summary>
    public static bool HoldsAt(int level, string document, string path, string relation, string value)
    {
        var instants = string.Join(',', value.Split(',').Select(text => Instant(level, text)));
        return relation switch
        {
            _ when path.StartsWith('[') => path[1..^1].Split(',').Any(one => HoldsAt(level, document, one, relation, value)),
            "eq" or "ne" or "in" => Holds(Instants(level, document), path, relation, instants),
            "contains" when At(document, path) is { ValueKind: JsonValueKind.Array } =>
                Holds(Instants(level, document), path, relation, instants),
            "gt" or "gte" or "lt" or "lte" when instants != value => Holds(Instants(level, document), path, relation, instants),
            _ => Holds(document, path, relation, value),
        };
    }

    /// <summary>The document with the UTC of each time that has an offset, as texts that sort as instants.</summary>
    public static string Instants(int level, string document) =>
        Texts().Replace(document, text => JsonSerializer.Serialize(Instant(level, JsonSerializer.Deserialize<string>(text.Value)!)));

    public static string Instant(int level, string text) =>
        (level >= 4 && Times().IsMatch(text)) || (level >= 5 && ShortTimes().IsMatch(text))
        ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture).UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture) + "\0"
        : text;

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)\z")]
    private static partial Regex Times();

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?[+-]\d\d(\d\d)?\z")]
    private static partial Regex ShortTimes();

    [GeneratedRegex("\"\\d{4}-[^\"]*\"")]
    private static partial Regex Texts();

    public static bool Holds(string document, string path, string relation, string value)
    {
        if (path.StartsWith('['))
        {
            return path[1..^1].Split(',').Any(one => Holds(document, one, relation, value));
        }

        var found = At(document, path.Replace("[]", "", StringComparison.Ordinal));
        return path.EndsWith("[]", StringComparison.Ordinal) && found is { ValueKind: JsonValueKind.Array } array && relation != "exists"
            ? array.EnumerateArray().Any(member => Holds(member, relation == "ne" ? "eq" : relation, value)) != (relation == "ne")
            : Holds(found, relation, value);
    }

    public static int Compare(string document, string other, string path)
    {
        var (a, b) = (Cut(At(document, path)), Cut(At(other, path)));
        return Rank(a) != Rank(b) ? Rank(a).CompareTo(Rank(b)) : Compare(a, b);
    }

    /// <summary>Two documents with their ids, in the order that a list's <c>sort</c> names.</summary>
    public static int Compare((string Id, string Body) a, (string Id, string Body) b, string sort)
    {
        var paths = sort.Split(',', StringSplitOptions.RemoveEmptyEntries);
        foreach (var path in paths.Where(path => !path.EndsWith(".id", StringComparison.Ordinal)))
        {
            if (Compare(a.Body, b.Body, path.TrimStart('-')) is not 0 and var order)
            {
                return path.StartsWith('-') ? -order : order;
            }
        }

        var byId = string.CompareOrdinal(a.Id, b.Id);
        return paths is [.., ['-', ..]] ? -byId : byId;
    }

    private static bool Holds(JsonElement? found, string relation, string value)
    {
        return relation switch
        {
            "contains" => found is { ValueKind: JsonValueKind.String } whole && whole.GetString()!.Contains(value, StringComparison.Ordinal)
                || found is { ValueKind: JsonValueKind.Array } array && array.EnumerateArray().Any(member => Is(member, value)),
            "like" => Plain(value) is var part && (found is { ValueKind: JsonValueKind.Array } items ? items.EnumerateArray().ToArray() : found is { } one ? [one] : [])
                .Any(item => item.ValueKind == JsonValueKind.String && Plain(item.GetString()!).Contains(part, StringComparison.Ordinal)),
            "eq" => Is(found, value),
            "ne" => !Is(found, value),
            "in" => value.Split(',').Any(item => Is(found, item)),
            "exists" => found.HasValue == (value == "true"),
            "prefix" => found is { ValueKind: JsonValueKind.String } text && text.GetString()!.StartsWith(value, StringComparison.Ordinal),
            "gt" => RelateInRange(found, value) > 0,
            "gte" => RelateInRange(found, value) >= 0,
            "lt" => RelateInRange(found, value) < 0,
            _ => RelateInRange(found, value) <= 0,
        };
    }

    /// <summary>The letters that the tests have, as people without an accent on their keyboard write them.</summary>
    public static string Plain(string text) => text.ToLowerInvariant().Replace("\u0301", "").Replace("\u0308", "")
        .Replace('é', 'e').Replace('ü', 'u').Replace('ø', 'o').Replace('ł', 'l').Replace("ß", "ss").Replace('ı', 'i').Replace('İ', 'i');

    /// <summary>Sorting sees 255 bytes of a string. Those that are longer are ASCII here.</summary>
    private static JsonElement? Cut(JsonElement? value) =>
        value is { ValueKind: JsonValueKind.String } text && text.GetString() is { Length: > 255 } whole ? JsonSerializer.SerializeToElement(whole[..255]) : value;

    private static bool Is(JsonElement? found, string value) =>
        found is { ValueKind: JsonValueKind.String } text && text.GetString() == value || Relate(found, value) == 0;

    /// <summary>A range takes the space between a date and a time for a T.</summary>
    private static int? RelateInRange(JsonElement? found, string value) => Relate(
        found is { ValueKind: JsonValueKind.String } text ? JsonSerializer.SerializeToElement(WithT(text.GetString()!)) : found,
        WithT(value));

    private static string WithT(string text) => SpaceInTime().Replace(text, "$1T");

    [GeneratedRegex(@"^(\d{4}-\d\d-\d\d) (?=\d)")]
    private static partial Regex SpaceInTime();

    /// <summary>Null: they are of different types, and so in no relation.</summary>
    private static int? Relate(JsonElement? found, string value)
    {
        JsonElement literal;
        try
        {
            literal = JsonDocument.Parse(value).RootElement;
        }
        catch (JsonException)
        {
            literal = JsonDocument.Parse(JsonSerializer.Serialize(value)).RootElement;
        }

        return Type(found) == Type(literal) ? Compare(found, literal) : null;
    }

    private static int Compare(JsonElement? a, JsonElement? b) => a?.ValueKind switch
    {
        JsonValueKind.Number => decimal.Parse(a.Value.GetRawText(), NumberStyles.Float, CultureInfo.InvariantCulture)
            .CompareTo(decimal.Parse(b!.Value.GetRawText(), NumberStyles.Float, CultureInfo.InvariantCulture)),
        JsonValueKind.String => Encoding.UTF32.GetBytes(a.Value.GetString()!).Chunk(4).Select(c => BitConverter.ToUInt32(c) + 1)
            .Concat([0u]).Zip(Encoding.UTF32.GetBytes(b!.Value.GetString()!).Chunk(4).Select(c => BitConverter.ToUInt32(c) + 1).Concat([0u]))
            .Select(pair => pair.First.CompareTo(pair.Second)).FirstOrDefault(order => order != 0),
        _ => Rank(a).CompareTo(Rank(b)),
    };

    public static JsonElement? At(string document, string path)
    {
        JsonElement? at = JsonDocument.Parse(document).RootElement;
        foreach (var name in path.Split('.'))
        {
            at = at switch
            {
                { ValueKind: JsonValueKind.Object } o => o.TryGetProperty(name, out var member) ? member : null,
                { ValueKind: JsonValueKind.Array } a => int.TryParse(name, out var i) && i < a.GetArrayLength() ? a[i] : null,
                _ => null,
            };
        }

        return at;
    }

    private static int Rank(JsonElement? value) => value?.ValueKind switch
    {
        null => 0,
        JsonValueKind.Null => 1,
        JsonValueKind.False => 2,
        JsonValueKind.True => 3,
        JsonValueKind.Number => 4,
        JsonValueKind.String => 5,
        JsonValueKind.Array => 6,
        _ => 7,
    };

    private static int Type(JsonElement? value) => Rank(value) is var rank && rank == 3 ? 2 : rank;
}
