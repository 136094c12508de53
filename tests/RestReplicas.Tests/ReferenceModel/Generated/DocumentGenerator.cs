using static RestReplicas.Tests.ReferenceModel.Generated.Dice;

namespace RestReplicas.Tests.ReferenceModel.Generated;

internal sealed record SampleDocument(string Id, JsonElement Json)
{
    public static SampleDocument Parse(string id, string json) => new(id, JsonElement.Parse(json));

    public override string ToString() => $"{Id} {Json.GetRawText()}";
}

/// <summary>
/// Draws documents from few names and values, so that filters meet them. The fields <c>a</c> and <c>b</c> have any shape. The others mostly
/// have that of an order. <c>serial</c> is the document's number.
/// </summary>
/// <param name="isPortable">Whether to leave out what MongoDB treats differently: dates, times with other offsets, and odd names.</param>
internal sealed class DocumentGenerator(Dice dice, bool isPortable)
{
    /// <summary>Keys of indexes and sorts have so much of a string.</summary>
    public static readonly string LongText = new('l', 255);

    private static readonly string[] Common = ["null", "0", "1", "2", "\"a\"", "\"b\""];

    private static readonly string[] Numbers =
        ["0", "-0.0", "1", "1.0", "2", "2.5", "-3", "10", "1e1", "9007199254740992", "9007199254740993"];

    private static readonly string[] Texts =
    [
        "", "a", "A", "ab", "Ab", "b", "1", "10", "true", "null", "é", "É", "😀", "\uffee",
        LongText, $"{LongText}a", $"{LongText}A", $"{LongText}b", $"{LongText[1..]}m",
    ];

    private static readonly string[] Names =
        ["apple", "Apple", "Banana", "Éclair", "eclair", "Müller", "MULLER", "muller", "MÜLLER", "ab", $"{LongText}a", $"{LongText}B"];

    private static readonly string[] PortableTimes = ["2026-12-21T23:30:00Z", "2026-12-22T00:00:00Z", "2026-12-22T17:00:00Z"];

    private static readonly string[] Times =
    [
        .. PortableTimes, "2026-12-22", "2026-12-23", "2026-12-22T09:00:00+09:00[Asia/Tokyo]", "2026-12-22T00:00:00-05:00[America/Lima]",
        "2026-12-22T01:00:00.0+01:00", "2026-12-21T23:30:00-05:00", "2026-12-22T00:00:00.5Z", "2026-12-23T02:00:00+14:00",
        "2026-12-22 18:00:00+01", "2026-12-22T18:00:00+01", "2026-12-22 00:00:00Z", "2026-12-22T09:30:00", "2026-12-22 09:30:00",
    ];

    /// <summary>Whether strings may differ only after <see cref="LongText"/>. A sort that meets two of them is refused.</summary>
    public bool HasTwins { get; init; } = true;

    public List<SampleDocument> Documents(int count) => [.. Enumerable.Range(0, count).Select(Document)];

    public SampleDocument Document(int serial)
    {
        var json = ObjectOf(
            ("serial", $"{serial}"),
            ("a", Maybe(90, () => Value(depth: 3))),
            ("b", Maybe(70, () => Value(depth: 1))),
            ("n", Maybe(85, () => Mostly(() => dice.Pick("1", "2", "2.5", "1.0")))),
            ("name", Maybe(85, () => Mostly(() => Quote(dice.Pick(Names))))),
            ("at", Maybe(80, () => Mostly(Time))),
            ("tags", Maybe(85, () => Mostly(() => List(() => Mostly(Scalar), number => $"{number}")))),
            ("lines", Maybe(90, Lines)),
            ("x.y", isPortable ? null : Maybe(20, Scalar)),
            ("$type", isPortable ? null : Maybe(20, Scalar)));
        json = HasTwins ? json : Regex.Replace(json, $"{LongText}[a-zA-Z]?", $"{LongText}a");
        return new($"d{serial:D3}", JsonElement.Parse(serial % 5 == 4 ? WithEscapes(json) : json));
    }

    public string Value(int depth) => dice.Below(depth == 0 ? 1 : 10) switch
    {
        < 3 => Scalar(),
        < 7 => ArrayOf(dice.Repeat(0, 3, () => Value(depth - 1))),
        _ => ObjectOf(dice.Repeat(0, 3, () => (dice.Chance(6) ? "0" : dice.Pick("a", "b"), (string?)Value(depth - 1)))),
    };

    public string Scalar() => dice.Below(20) switch
    {
        < 11 => dice.Pick(Common),
        < 12 => dice.Pick("true", "false"),
        < 15 => dice.Pick(Numbers),
        < 19 => Quote(dice.Pick(Texts)),
        _ => Time(),
    };

    /// <summary>Spells some letters of values in another way. No field's name has them.</summary>
    private static string WithEscapes(string json) =>
        string.Concat(json.Select(letter => letter is 'A' or 'B' or 'L' or 'M' or 'T' or 'é' ? $"\\u{(int)letter:x4}" : $"{letter}"));

    private string Time() => Quote(dice.Pick(isPortable ? PortableTimes : Times));

    private string Lines() => dice.Chance(10) ? Line() : Mostly(() => List(() => Mostly(Line), NumberedLine));

    private string NumberedLine(int number) => ObjectOf(("sku", Quote($"item-{number}")), ("size", Size()), ("price", "0.1"));

    private string Line() => ObjectOf(dice.Shuffle(
        ("sku", Maybe(85, () => Mostly(Sku))),
        ("size", Maybe(80, () => Mostly(Size))),
        ("price", Maybe(85, () => dice.Pick("1", "2.50", "0.1", "10", "-3", "null", "\"10\"")))));

    private string Sku() => dice.Chance(10) ? ArrayOf(dice.Repeat(0, 2, Sku)) : Quote(dice.Pick("tea-1", "tea-2", "Tea-1", "cup", "a"));

    private string Size() => dice.Pick("1", "2", "3", "\"L\"");

    /// <summary>A short array, or one around the 32 elements that an index has entries for.</summary>
    private string List(Func<string> element, Func<int, string> filler)
    {
        var fillers = Enumerable.Range(0, dice.Chance(8) ? 29 + dice.Below(8) : 0).Select(filler).ToList();
        return ArrayOf([.. fillers, .. dice.Repeat(0, 3, element)]);
    }

    private string Mostly(Func<string> usual) => dice.Chance(85) ? usual() : Value(depth: 2);

    private string? Maybe(int percent, Func<string> draw) => dice.Chance(percent) ? draw() : null;
}
