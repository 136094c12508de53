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

    private static readonly FieldTest NullElement = FieldTest.HasType("", "null");

    /// <param name="element">A tree of <see cref="FieldTest"/>.</param>
    public static Condition Of(string path, Condition element)
    {
        if (element.IsTrue)
        {
            return FieldTest.Exists(FieldPath.Join(path, "0"));
        }

        var tests = element.Leaves().Cast<FieldTest>().ToList();
        var ofElement = tests.FindAll(test => test.Path == "");
        if (ofElement.Count == tests.Count)
        {
            var alternatives = Alternatives(element, isNegated: false);
            var objects = alternatives.Select(operators => Write([.. operators.Distinct()]));
            return Or(objects.Select(json => Match(path, json)));
        }

        if (!ofElement.TrueForAll(IsNullElement))
        {
            throw TooComplex();
        }

        return Or(MatchObjects(path, element), MatchNull(path, element));
    }

    private static bool IsNullElement(Condition leaf) => leaf == NullElement;

    private static Condition MatchObjects(string path, Condition element)
    {
        var ofObjects = element.Replace(leaf => IsNullElement(leaf) ? False : leaf);
        return ofObjects.IsFalse ? False : Match(path, WhereJson.Write(ofObjects));
    }

    /// <summary>A filter on fields matches no null element, so that case needs a condition of its own.</summary>
    private static Condition MatchNull(string path, Condition element)
    {
        var testsForNull = element.Leaves().Any(IsNullElement);
        var resultForNull = element.Replace(leaf => Constant(IsNullElement(leaf)));
        return testsForNull && resultForNull.IsTrue ? Of(path, NullElement) : False;
    }

    private static FieldTest Match(string path, string json) => new(path, FilterOperator.ElemMatch, json);

    /// <summary>Returns the disjunctive normal form: alternatives, each with tests that must all hold.</summary>
    private static List<FieldTest[]> Alternatives(Condition condition, bool isNegated)
    {
        return condition switch
        {
            Negation(var part) => Alternatives(part, !isNegated),
            AllOf(var parts) => isNegated ? OfAny(parts) : OfAll(parts),
            AnyOf(var parts) => isNegated ? OfAll(parts) : OfAny(parts),
            FieldTest test => isNegated ? Opposite(test) : [[test]],
            _ => throw new UnreachableException(),
        };

        List<FieldTest[]> OfPart(Condition part) => Alternatives(part, isNegated);

        List<FieldTest[]> OfAll(IEnumerable<Condition> parts) => parts.Select(OfPart).Aggregate(Product);

        List<FieldTest[]> OfAny(IEnumerable<Condition> parts) => [.. parts.SelectMany(OfPart)];
    }

    /// <summary>Combines each alternative on the left with each alternative on the right.</summary>
    private static List<FieldTest[]> Product(List<FieldTest[]> left, List<FieldTest[]> right)
    {
        if (left.Count * right.Count > MaxAlternatives)
        {
            throw TooComplex();
        }

        var pairs =
            from first in left
            from second in right
            select first.Concat(second).ToArray();
        return [.. pairs];
    }

    /// <summary>Avoids <c>$not</c>, which an object can have only once. A range or a pattern also fails for null.</summary>
    private static List<FieldTest[]> Opposite(FieldTest test) => test.Operator switch
    {
        FilterOperator.Eq => [[test with { Operator = FilterOperator.Ne }]],
        FilterOperator.In => [[test with { Operator = FilterOperator.Nin }]],
        FilterOperator.Gt => OrNull(test with { Operator = FilterOperator.Lte }),
        FilterOperator.Gte => OrNull(test with { Operator = FilterOperator.Lt }),
        FilterOperator.Lt => OrNull(test with { Operator = FilterOperator.Gte }),
        FilterOperator.Lte => OrNull(test with { Operator = FilterOperator.Gt }),
        FilterOperator.Regex => Without(JsonText.Unquote(test.Operand)),
        FilterOperator.Prefix => Without($"^{LiteralOf(test, ignoresCase: false)}"),
        FilterOperator.Ieq => Without($"^{LiteralOf(test, ignoresCase: true)}$"),
        _ when test.IsNullTest => [[new("", FilterOperator.Ne, "null")]],
        _ => [[new("", FilterOperator.Not, Write([test]))]],
    };

    private static string LiteralOf(FieldTest test, bool ignoresCase) => Patterns.Literal(JsonText.Unquote(test.Operand), ignoresCase);

    private static List<FieldTest[]> OrNull(FieldTest test) => [[test], [NullElement]];

    private static List<FieldTest[]> Without(string pattern) => OrNull(Patterns.Test("", $@"^(?![\s\S]*{pattern})"));

    /// <summary>An object has each name once, so repeated operators go into a double negation.</summary>
    private static string Write(List<FieldTest> tests)
    {
        if (tests.Count(test => test.Operator == FilterOperator.Not) > 1)
        {
            throw TooComplex();
        }

        var written = tests.DistinctBy(test => test.Operator).ToList();
        if (written.Count < tests.Count)
        {
            written.RemoveAll(test => test.Operator == FilterOperator.Not);
            var others = Write([.. tests.Except(written)]);
            written.Add(new("", FilterOperator.Not, $$"""{"$not":{{others}}}"""));
        }

        var fields = written.Select(test => $"\"{test.Operator.JsonName()}\":{test.Operand}");
        return "{" + string.Join(',', fields) + "}";
    }

    private static NotSupportedException TooComplex() =>
        new($"The cluster cannot evaluate this combination of conditions on one element of a list. {Unsupported.FilterInProgram}");
}
