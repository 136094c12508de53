using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>One filter in the language of URLs.</summary>
internal sealed record UrlCondition(string Path, string Operator, string Value)
{
    private static readonly string[] Operators = ["eq", "eq", "ne", "gt", "gte", "lt", "lte", "in", "prefix", "contains", "like", "exists"];

    public bool IsRange => Operator is "gt" or "gte" or "lt" or "lte";

    /// <summary>JSON has no <c>contains</c>, no position inside each element, and no null without "missing".</summary>
    public bool HasJsonForm =>
        Operator != "contains" && !Path.Contains("[].0", StringComparison.Ordinal) && !Value.Split(',').Contains("null");

    /// <summary>Draws one or two conditions on different paths, mostly with values that a document has there.</summary>
    public static List<UrlCondition> Draw(Dice dice, IReadOnlyList<SampleDocument> documents, IReadOnlyList<string> paths) =>
        [.. dice.Repeat(1, 2, () => Draw(dice, documents, dice.Pick(paths))).DistinctBy(condition => condition.Path)];

    public override string ToString() => $"{Path}[{Operator}]={Uri.EscapeDataString(Value)}";

    public string ToJson()
    {
        if (Path is ['[', .. var paths, ']'])
        {
            return Dice.ObjectOf(("$or", Dice.ArrayOf(paths.Split(',').Select(path => (this with { Path = path }).ToJson()))));
        }

        var values = Dice.ArrayOf(Value.Split(',').SelectMany(value => new[] { Dice.Quote(value), LiteralOf(value) }));
        (string, string?) test = Operator switch
        {
            "eq" or "in" => ("$in", values),
            "ne" => ("$nin", values),
            "like" or "prefix" => ($"${Operator}", Dice.Quote(Value)),
            _ => ($"${Operator}", LiteralOf(Value)),
        };
        return Dice.ObjectOf((Path.Replace("[]", "", StringComparison.Ordinal), Dice.ObjectOf(test)));

        static string LiteralOf(string value) => NaiveFilter.LiteralOf(value).GetRawText();
    }

    public bool Holds(SampleDocument document, int level = ClusterLevel.Newest) => NaiveFilter.AtLevel(level).Matches(document.Json, this);

    private static UrlCondition Draw(Dice dice, IReadOnlyList<SampleDocument> documents, string path)
    {
        var name = dice.Pick(Operators);
        var value = name switch
        {
            "exists" => dice.Pick("true", "false"),
            "in" => string.Join(',', dice.Repeat(1, 4, Literal)),
            "prefix" or "contains" or "like" => string.Concat(Literal().EnumerateRunes().Take(dice.Pick(1, 2, 4, 10, 256))),
            _ => Literal(),
        };
        return new(path, name, value);

        string Literal()
        {
            var stored = dice.Repeat(5, 5, () => dice.Pick(documents))
                .SelectMany(document => NaiveFilter.Ours.ValuesAt(document.Json, path.Trim('[').Split(',')[0]))
                .Where(one => one.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object))
                .Select(one => one.ValueKind == JsonValueKind.String ? one.GetString()! : one.GetRawText());
            return dice.Pick([.. stored.Where(text => text.Length > 0), "1"]);
        }
    }
}
