using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Filters;

/// <summary>
/// Writes <c>$elemMatch</c>. For objects it takes any filter. For plain values it takes only one object of operators, without <c>$or</c>,
/// so each alternative becomes an <c>$elemMatch</c> of its own.
/// </summary>
internal static class ElementMatch
{
    private const int MaxAlternatives = 500;

    /// <param name="element">A tree of <see cref="FieldTest"/>.</param>
    public static Condition Of(string path, Condition element)
    {
        if (element.IsTrue)
        {
            return FieldTest.Exists(FilterText.Join(path, "0"));
        }

        var tests = element.Leaves().Cast<FieldTest>().ToList();
        var ofElement = tests.FindAll(test => test.Path == "");
        if (ofElement.Count == tests.Count)
        {
            return Or(Alternatives(element, isNegated: false).Select(operators => Match(path, Write([.. operators.Distinct()]))));
        }

        if (!ofElement.TrueForAll(test => test.IsNullTest))
        {
            throw TooComplex();
        }

        // A filter on fields matches no null element, so that case is decided here.
        var ofObjects = element.Replace(leaf => ofElement.Contains(leaf) ? False : leaf);
        var matchesNull = ofElement.Count > 0 && element.Replace(leaf => Constant(ofElement.Contains(leaf))).IsTrue;
        return Or(ofObjects.IsFalse ? False : Match(path, WhereJson.Write(ofObjects)), matchesNull ? Of(path, ofElement[0]) : False);
    }

    private static FieldTest Match(string path, string json) => new(path, "$elemMatch", json);

    /// <summary>Returns the disjunctive normal form.</summary>
    private static List<FieldTest[]> Alternatives(Condition condition, bool isNegated) => (condition, isNegated) switch
    {
        (Negation(var part), _) => Alternatives(part, !isNegated),
        (AllOf(var parts), false) => parts.Select(part => Alternatives(part, isNegated)).Aggregate(Product),
        (AnyOf(var parts), true) => parts.Select(part => Alternatives(part, isNegated)).Aggregate(Product),
        (AllOf(var parts), true) => [.. parts.SelectMany(part => Alternatives(part, isNegated))],
        (AnyOf(var parts), false) => [.. parts.SelectMany(part => Alternatives(part, isNegated))],
        (_, true) => Opposite((FieldTest)condition),
        _ => [[(FieldTest)condition]],
    };

    private static List<FieldTest[]> Product(List<FieldTest[]> left, List<FieldTest[]> right) => left.Count * right.Count > MaxAlternatives
        ? throw TooComplex()
        : [.. left.SelectMany(_ => right, (first, second) => first.Concat(second).ToArray())];

    /// <summary>Avoids <c>$not</c>, which an object can have only once. A range or a pattern also fails for null.</summary>
    private static List<FieldTest[]> Opposite(FieldTest test) => test.Operator switch
    {
        "$eq" => [[test with { Operator = "$ne" }]],
        "$in" => [[test with { Operator = "$nin" }]],
        "$gt" => OrNull(test with { Operator = "$lte" }),
        "$gte" => OrNull(test with { Operator = "$lt" }),
        "$lt" => OrNull(test with { Operator = "$gte" }),
        "$lte" => OrNull(test with { Operator = "$gt" }),
        "$regex" => Without(JsonText.Unquote(test.Operand)),
        "$prefix" => Without($"^{Patterns.Literal(JsonText.Unquote(test.Operand), ignoresCase: false)}"),
        "$ieq" => Without($"^{Patterns.Literal(JsonText.Unquote(test.Operand), ignoresCase: true)}$"),
        _ when test.IsNullTest => [[new("", "$ne", "null")]],
        _ => [[new("", "$not", Write([test]))]],
    };

    private static List<FieldTest[]> OrNull(FieldTest test) => [[test], [FieldTest.HasType("", "null")]];

    private static List<FieldTest[]> Without(string pattern) => OrNull(Patterns.Test("", $@"^(?![\s\S]*{pattern})"));

    /// <summary>An object has each name once, so repeated operators go into a double negation.</summary>
    private static string Write(List<FieldTest> tests)
    {
        if (tests.Count(test => test.Operator == "$not") > 1)
        {
            throw TooComplex();
        }

        var written = tests.DistinctBy(test => test.Operator).ToList();
        if (written.Count < tests.Count)
        {
            written.RemoveAll(test => test.Operator == "$not");
            var others = Write([.. tests.Except(written)]);
            written.Add(new("", "$not", $$"""{"$not":{{others}}}"""));
        }

        return $"{{{string.Join(',', written.Select(test => $"\"{test.Operator}\":{test.Operand}"))}}}";
    }

    private static NotSupportedException TooComplex() =>
        new($"The cluster cannot evaluate this combination of conditions on one element of a list. {Unsupported.FilterInProgram}");
}
