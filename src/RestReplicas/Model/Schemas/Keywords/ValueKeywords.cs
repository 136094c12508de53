using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>The schema <c>false</c>.</summary>
internal sealed class FalseKeyword() : Assertion(JsonTypes.Any)
{
    public static readonly FalseKeyword Instance = new();

    protected override bool Holds(Evaluation run, int value) => false;

    protected override string Describe(Evaluation run, int value) => "The schema allows no value here.";
}

/// <summary><c>type</c>.</summary>
internal sealed class TypeKeyword(JsonTypes types) : Assertion(JsonTypes.Any & ~types)
{
    public JsonTypes Types => types;

    public static string DescribeMismatch(JsonTypes expected, JsonTypes actual) =>
        actual == JsonTypes.Number && expected.HasFlag(JsonTypes.Integer)
            ? $"The value must be {Wording.Types(expected)}, but has a fraction."
            : $"The value must be {Wording.Types(expected)}, but is {Wording.Types(actual)}.";

    // Only values of other types get here, and integers are the only ones among them that can fit.
    protected override bool Holds(Evaluation run, int value) =>
        (types & JsonTypes.Integer) != 0 && run.Document.TypeOf(value) == JsonTypes.Number && run.ReadNumber(value).IsInteger;

    protected override string Describe(Evaluation run, int value) => DescribeMismatch(types, run.Document.TypeOf(value));
}

/// <summary><c>enum</c> and <c>const</c>.</summary>
/// <param name="values">As <see cref="CanonicalWriter"/> writes them.</param>
/// <param name="types">The types that occur among the values.</param>
/// <param name="examples">The first values, for messages.</param>
internal sealed class EnumKeyword(ByteTable<bool> values, JsonTypes types, string[] examples) : Assertion(JsonTypes.Any)
{
    public JsonTypes Types => types;

    public IReadOnlyList<string> Examples => examples;

    public static string DescribeMismatch(IEnumerable<EnumKeyword> keywords)
    {
        var allowed = Wording.Alternatives(keywords.SelectMany(keyword => keyword.Examples));
        return allowed.Length == 0 ? "The schema allows no value here: its enum is empty." : $"The value must be {allowed}.";
    }

    public bool Contains(Evaluation run, int value) =>
        (types & run.Document.TypeOf(value)) != 0 && values.Find(run.Canonical.Write(value), run.Budget);

    protected override bool Holds(Evaluation run, int value) => Contains(run, value);

    protected override string Describe(Evaluation run, int value) => DescribeMismatch([this]);
}

/// <summary><c>minLength</c>, <c>minItems</c>, <c>minProperties</c> and their maximums.</summary>
internal sealed class SizeKeyword(JsonTypes type, long min, long max) : Assertion(type)
{
    protected override bool Holds(Evaluation run, int value)
    {
        var size = Measure(run, value);
        return min <= size && size <= max;
    }

    protected override string Describe(Evaluation run, int value)
    {
        var (container, part) = AppliesTo switch
        {
            JsonTypes.String => ("string", "character"),
            JsonTypes.Array => ("array", "item"),
            _ => ("object", "field"),
        };
        var size = Measure(run, value);
        var limit = size < min ? $"at least {Wording.Count(min, part)}" : $"at most {Wording.Count(max, part)}";
        return $"The {container} must have {limit}, but has {size}.";
    }

    private int Measure(Evaluation run, int value)
    {
        if (AppliesTo != JsonTypes.String)
        {
            return run.Document.CountOf(value);
        }

        var text = run.Document.TextOf(value);
        run.Budget.Spend(2L * text.Length);
        return Utf8Text.CountCodePoints(text);
    }
}
