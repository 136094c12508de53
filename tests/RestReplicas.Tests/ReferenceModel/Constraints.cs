namespace RestReplicas.Tests.ReferenceModel;

/// <summary>A unique index that a world can define. Its name is that of the plain index on its first path.</summary>
/// <param name="Options">More members of its definition.</param>
/// <param name="ValuesOf">Returns the values that a document holds, in a form in which equal values have equal texts.</param>
internal sealed record UniqueConstraint(string[] Paths, string Options, Func<SmallDocument, IEnumerable<string>> ValuesOf)
{
    /// <summary>The only index that the documents of many clients do not break.</summary>
    public const int OfMany = 0;

    public static readonly UniqueConstraint[] All =
    [
        new(["u"], "", document => Values(document, "u")),
        new(["n"], "", document => Values(document, "n")),
        new(["n"], ""","where":"g=1" """, document => document.Raw("g") == "1" ? Values(document, "n") : []),
        new(["s"], ""","ignoreCase":true""", document => Values(document, "s").Select(text => string.Concat(text.Select(Lower)))),
        new(["k[]"], "", document => document.Raw("k")?.Trim('[', ']').Split(',') ?? []),
        new(["g", "w"], ""","where":"n[ne]=2" """, document => document.N == 2 ? [] : Pairs(document)),
        new(["l[].p"], "", document => document.Lines.Select(line => line.P).OfType<string>()),
        new(["l[].p", "l[].q"], "", PairsInLines),
        Filtered("n", """{"g":null}""", document => document.Raw("g") is null),
        Filtered("w", """{"$or":[{"n":{"$gt":2}},{"l":{"$elemMatch":{"p":{"$lt":6},"q":2}}}]}""", IsLargeOrHasEarlyProduct),
    ];

    public bool HasElementPathsOrFilter => Paths[0].StartsWith("l[]", StringComparison.Ordinal) || Options.Contains("filter");

    /// <summary>The member that gives the index its name.</summary>
    public string Member => Paths[0][..1];

    public string Json => $$"""{"paths":{{JsonSerializer.Serialize(Paths)}},"unique":true{{Options}}}""";

    public bool HaveCommonValue(SmallDocument a, SmallDocument b) => ValuesOf(a).Intersect(ValuesOf(b)).Any();

    private static UniqueConstraint Filtered(string path, string filter, Func<SmallDocument, bool> matches) =>
        new([path], $""","filter":{filter}""", document => matches(document) ? Values(document, path) : []);

    private static bool IsLargeOrHasEarlyProduct(SmallDocument document) =>
        document.N > 2 || document.Lines.Any(line => line is { P: [< '6'], Q: "2" });

    private static IEnumerable<string> PairsInLines(SmallDocument document) =>
        document.Lines.Where(line => line is { P: not null, Q: not null }).Select(line => $"{line.P} {line.Q}");

    private static char Lower(char letter) => char.IsAsciiLetterUpper(letter) ? char.ToLowerInvariant(letter) : letter;

    private static IEnumerable<string> Pairs(SmallDocument document) =>
        from g in Values(document, "g") from w in Values(document, "w") select $"{g} {w}";

    private static IEnumerable<string> Values(SmallDocument document, string member) => document.Raw(member) switch
    {
        null => [],
        ['"', ..] text => [text],
        var number => [JsonElement.Parse(number).GetDecimal().ToString("F4", CultureInfo.InvariantCulture)],
    };
}

/// <summary>A schema that a world can define.</summary>
internal sealed record SchemaConstraint(string Json, Func<SmallDocument, bool> Fits)
{
    public static readonly SchemaConstraint[] All =
    [
        new("""{"required":["g"]}""", document => document.Raw("g") is not null),
        new("""{"properties":{"n":{"type":"integer","maximum":5}}}""", document => decimal.IsInteger(document.N) && document.N <= 5),
        new("""{"properties":{"m":false,"c":{"const":1}}}""", document => document.Raw("m") is null && document.Raw("c") is null or "1"),
    ];
}

internal sealed record DefinedIndex(UniqueConstraint Rule, bool HasFailed);

/// <summary>A document wants a value that another one holds.</summary>
/// <param name="Holder">Empty for a document that gets its id from the same request.</param>
/// <param name="Number">The number of the change in its request, from 0.</param>
internal sealed record Clash(string Index, string Holder, int Number = 0);
