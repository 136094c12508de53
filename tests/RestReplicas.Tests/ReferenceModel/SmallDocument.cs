namespace RestReplicas.Tests.ReferenceModel;

/// <summary>A document of a few members, each as it was written.</summary>
internal sealed record SmallDocument(IReadOnlyList<(string Name, string Raw)> Members)
{
    /// <summary>The number of different documents without the member <c>u</c>.</summary>
    public const int Variants = 30;

    /// <summary>Some are the same number.</summary>
    private static readonly string[] Numbers = ["1", "1.0", "2", "10", "-3.50", "1e1"];

    /// <summary>Their moments come in another order than their texts.</summary>
    private static readonly string[] Times = ["2026-12-22T00:00:00.5Z", "2026-12-22T00:00:00Z", "2026-12-21T23:30:00-05:00", "2026-12-22T02:00:00+05:45", "2026-12-21T20:45:00-03:30"];
    private static readonly string[] Names = ["Müller", "MULLER", "Mayer", "Mu\u0308ller", "muller", "MüLLER"];

    public string Text => $"{{{string.Join(',', Members.Select(member => $"\"{member.Name}\":{member.Raw}"))}}}";

    public decimal N => decimal.Parse(Members.Single(member => member.Name == "n").Raw, NumberStyles.Float, CultureInfo.InvariantCulture);

    /// <summary>The elements of <c>l</c>, each with a product and a quantity as they were written.</summary>
    public IEnumerable<(string? P, string? Q)> Lines =>
        JsonNode.Parse(Raw("l") ?? "[]")!.AsArray().Select(line => (line!["p"]?.ToJsonString(), line["q"]?.ToJsonString()));

    /// <summary>Returns a member as it was written; null if there is none.</summary>
    public string? Raw(string name) => Members.FirstOrDefault(member => member.Name == name).Raw;

    /// <summary>Returns one of the variants. Its <c>u</c> says how many times the value contains <see cref="Variants"/>.</summary>
    public static SmallDocument Of(int value) =>
        value < Variants ? Variant(value) : Variant(value % Variants).With("u", $"{value / Variants}");

    /// <summary>Always with an n; every third is worth compressing.</summary>
    private static SmallDocument Variant(int value) => new(
    [
        ("n", Number(value)),
        .. value % 5 == 0 ? Array.Empty<(string, string)>() : [("g", $"{value % 2}")],
        .. value % 7 == 0 ? Array.Empty<(string, string)>() : [("w", Quoted(Times, value)), ("s", Quoted(Names, value / 2))],
        .. value % 4 == 0 ? Array.Empty<(string, string)>() : [("k", $"[{value % 7},{value % 9}]")],
        .. value % 6 == 1 ? Array.Empty<(string, string)>() : [("l", LinesOf(value))],
        .. value % 3 == 0 ? [("t", $"\"{new string('é', WorldNodes.CompressFrom)}\"")] : Array.Empty<(string, string)>(),
    ]);

    /// <param name="kind">A merge patch, or operations: an even value fits every document.</param>
    public static string PatchText(Kind kind, int value) => (kind, value % 2) switch
    {
        (Kind.Merge, 0) => $$"""{"n":{{Number(value)}},"m":{{value}}}""",
        (Kind.Merge, _) => """{"g":null}""",
        (_, 0) when IsIncrement(value) =>
            $$"""[{"op":"increment","path":"/n","value":{{Amount(value)}}},{"op":"increment","path":"/c","value":1}]""",
        (_, 0) => $$"""[{"op":"replace","path":"/n","value":{{Number(value)}}}]""",
        _ => """[{"op":"add","path":"/g","value":7.0},{"op":"test","path":"/n","value":1}]""",
    };

    /// <summary>Null: the patch does not fit.</summary>
    public SmallDocument? Patched(Kind kind, int value) => (kind, value % 2) switch
    {
        (Kind.Merge, 0) => With("n", Number(value)).With("m", $"{value}"),
        (Kind.Merge, _) => new([.. Members.Where(member => member.Name != "g")]),
        (_, 0) when IsIncrement(value) => Plus("n", Amount(value)).Plus("c", "1"),
        (_, 0) => With("n", Number(value)),
        _ => N == 1 ? With("g", "7.0") : null,
    };

    /// <summary>Each of these updates gives a new document an n.</summary>
    public static string UpdateText(int value) => (value % 3) switch
    {
        0 => $$$"""{"$inc":{"n":{{{Amount(value)}}}},"$unset":{"g":""}}""",
        1 => $$$"""{"$set":{"g":1,"n":{{{Number(value)}}}}}""",
        _ => $$$"""{"$addToSet":{"k":{{{value % 7}}}},"$setOnInsert":{"n":2}}""",
    };

    public SmallDocument Updated(int value) => (value % 3) switch
    {
        0 => new([.. Plus("n", Amount(value)).Members.Where(member => member.Name != "g")]),
        1 => With("g", "1").With("n", Number(value)),
        _ => WithElement("k", $"{value % 7}").With("n", Raw("n") ?? "2"),
    };

    /// <summary>What a list shows of it.</summary>
    public SmallDocument Only(string fields) => fields.Length == 0 ? this : new([.. Members.Where(member => fields.Split(',').Contains(member.Name))]);

    /// <summary>The value by which an aggregation groups each of its rows, as JSON.</summary>
    public IEnumerable<string> GroupsBy(string group) => group == "l[].p" ? Lines.Select(line => line.P ?? "null") : [GroupBy(group)];

    /// <summary>Some repeat a product, lack one, or have no lines.</summary>
    private static string LinesOf(int value) => (value % 10) switch
    {
        0 => "[]",
        3 => $$"""[{"q":1},{"p":{{value % 13}}}]""",
        _ => $$"""[{"p":{{value % 13}},"q":{{value % 2}}},{"p":{{value % 17}},"q":2}]""",
    };

    private string GroupBy(string group) =>
        Members.FirstOrDefault(member => member.Name == group.Split('[')[0]).Raw is not { } raw ? "null" : group.EndsWith("[day]", StringComparison.Ordinal) ? $"{raw[..11]}\"" : raw;

    private SmallDocument With(string name, string raw) => Members.Any(member => member.Name == name)
        ? new([.. Members.Select(member => member.Name == name ? (name, raw) : member)])
        : new([.. Members, (name, raw)]);

    private SmallDocument WithElement(string name, string element)
    {
        var elements = Raw(name)?.Trim('[', ']').Split(',') ?? [];
        return elements.Contains(element) ? this : With(name, $"[{string.Join(',', elements.Append(element))}]");
    }

    private SmallDocument Plus(string name, string amount)
    {
        var before = Members.FirstOrDefault(member => member.Name == name).Raw ?? "0";
        var sum = decimal.Parse(before, NumberStyles.Float, CultureInfo.InvariantCulture)
            + decimal.Parse(amount, CultureInfo.InvariantCulture);
        return With(name, sum.ToString(CultureInfo.InvariantCulture));
    }

    private static bool IsIncrement(int value) => value % 4 == 0;

    private static string Quoted(string[] texts, int number) => $"\"{texts[number % texts.Length]}\"";

    private static string Amount(int value) => value % 8 == 0 ? "-1" : "0.50";

    private static string Number(int value) => Numbers[value % Numbers.Length];
}
