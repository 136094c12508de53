namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Random choices that a seed repeats, and the JSON text that is made of them.</summary>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>The seeds of a test: <c>SEED=7</c> replays one, and <c>SEEDS=100</c> tries more.</summary>
    public static IEnumerable<int> Seeds(int count) => Setting("SEED") is { } one ? [one] : Enumerable.Range(1, Setting("SEEDS") ?? count);

    public static string Quote(string text) => $"\"{text.Replace(@"\", @"\\", StringComparison.Ordinal)}\"";

    public static string ArrayOf(IEnumerable<string> elements) => $"[{string.Join(',', elements)}]";

    /// <summary>Leaves out fields without a value, and repeated names.</summary>
    public static string ObjectOf(params IEnumerable<(string Name, string? Json)> fields)
    {
        var kept = fields.Where(field => field.Json is not null).DistinctBy(field => field.Name);
        return $"{{{string.Join(',', kept.Select(field => $"{Quote(field.Name)}:{field.Json}"))}}}";
    }

    public int Below(int limit) => _random.Next(limit);

    public bool Chance(int percent) => Below(100) < percent;

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[Below(choices.Count)];

    public List<T> Repeat<T>(int min, int max, Func<T> draw) => [.. Enumerable.Range(0, _random.Next(min, max + 1)).Select(_ => draw())];

    public T[] Shuffle<T>(params T[] items)
    {
        _random.Shuffle(items);
        return items;
    }

    private static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
