using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

// Translates the methods of strings.
internal sealed partial class PredicateTranslator
{
    private Condition StringCall(MethodCallExpression call) => (call.Method.Name, OperandsOf(call)) switch
    {
        ("Equals", [_, _]) => StringEquality(call),
        ("IsNullOrEmpty", [var text]) => Comparisons.Equal(call, members.Find(text), [null, ""]),
        ("IsNullOrWhiteSpace", [var text]) => IsBlank(FindString(text, call)),
        ("StartsWith" or "EndsWith" or "Contains" or "Like", [var text, var part]) => Search(call, FindString(text, call), part),
        _ => throw Unsupported.InPredicate(call, UnknownMethod),
    };

    private bool IgnoresCase(MethodCallExpression call) =>
        call.Arguments[^1].Type == typeof(StringComparison) && members.ValueOf(call.Arguments[^1], call) switch
        {
            StringComparison.Ordinal => false,
            StringComparison.OrdinalIgnoreCase => true,
            _ => throw Unsupported.Because(call, "The cluster knows no cultures. Pass Ordinal or OrdinalIgnoreCase."),
        };

    private StoredMember FindString(Expression text, Expression source) =>
        members.UsesDocument(text) && members.Find(text) is { IsText: true } member
            ? member
            : throw Unsupported.InPredicate(source, "The searched string must be a property, and no converter may write it.");

    private Condition StringEquality(MethodCallExpression call)
    {
        var operands = OperandsOf(call).OrderByDescending(members.UsesDocument).ToList();
        if (!IgnoresCase(call) || members.ValueOf(operands[1], call) is not string text)
        {
            return Equality(call, operands[0], operands[1]);
        }

        // $ieq reads the keys of an index, but a cluster of release 1.0.2776 knows only the case of A to Z.
        var member = FindString(operands[0], call);
        var stored = Ascii.IsValid(text) && !InstantTexts.IsInstant(text)
            ? new FieldTest(member.Path, FilterOperator.Ieq, JsonText.Quote(text))
            : Patterns.Test(member.Path, $"^{Patterns.Literal(text, ignoresCase: true)}$");
        return new ValueTest(stored, value => text.Equals((string?)value, StringComparison.OrdinalIgnoreCase)).On(member);
    }

    private static Condition IsBlank(StoredMember member)
    {
        var stored = Or(FieldTest.HasType(member.Path, "null"), Patterns.Test(member.Path, $"^{Patterns.WhiteSpace}*$"));
        return new ValueTest(stored, value => string.IsNullOrWhiteSpace((string?)value)).On(member);
    }

    private Condition Search(MethodCallExpression call, StoredMember member, Expression sought)
    {
        var part = members.ValueOf(sought, call)?.ToString() ?? throw Unsupported.Because(call, "The string to look for is null.");
        var ignoresCase = IgnoresCase(call);
        var comparison = ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        Func<string, bool> holds = call.Method.Name switch
        {
            "StartsWith" => text => text.StartsWith(part, comparison),
            "EndsWith" => text => text.EndsWith(part, comparison),
            "Contains" => text => text.Contains(part, comparison),
            _ => text => ReplicaFunctions.Like(text, part),
        };
        var stored = SearchTest(member.Path, call.Method.Name, part, ignoresCase);
        var substring = call.Method.Name == "Contains" && !ignoresCase ? part : null;
        return new ValueTest(stored, value => value is string text && holds(text)) { Substring = substring }.On(member);
    }

    private static Condition SearchTest(string path, string method, string part, bool ignoresCase)
    {
        if (part == "" || (method == "StartsWith" && !ignoresCase))
        {
            return new FieldTest(path, FilterOperator.Prefix, JsonText.Quote(part));
        }

        var like = new FieldTest(path, FilterOperator.Like, JsonText.Quote(part));
        if (method == "Like")
        {
            return like;
        }

        var start = method == "StartsWith" ? "^" : "";
        var end = method == "EndsWith" ? "$" : "";
        var pattern = Patterns.Test(path, start + Patterns.Literal(part, ignoresCase) + end);

        // A pattern reads all documents. $like matches more, but searches the keys of an index.
        var word = AsciiWord().Matches(part).MaxBy(match => match.Length)?.Value;
        return word is null || path == "" ? pattern : And(like with { Operand = JsonText.Quote(word) }, pattern);
    }

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex AsciiWord();
}
