using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Translates a predicate to conditions that select the same documents, or throws. The cluster cannot negate, so each method gets
/// <c>isNegated</c>, and passes it down to the comparisons.
/// </summary>
internal sealed partial class PredicateTranslator(MemberFinder members)
{
    /// <exception cref="NotSupportedException">The cluster has no filters for the predicate.</exception>
    public static List<Condition> Translate(LambdaExpression predicate, StoredMember document) =>
        new PredicateTranslator(new(predicate, document)).Translate(predicate.Body, isNegated: false);

    private static Relation? RelationOf(Expression expression) => expression.NodeType switch
    {
        ExpressionType.LessThan => Relation.Less,
        ExpressionType.LessThanOrEqual => Relation.LessOrEqual,
        ExpressionType.GreaterThan => Relation.Greater,
        ExpressionType.GreaterThanOrEqual => Relation.GreaterOrEqual,
        _ => null,
    };

    private List<Condition> Translate(Expression expression, bool isNegated)
    {
        if (!members.UsesDocument(expression))
        {
            var isTrue = Evaluator.Evaluate(expression) is true;
            return Logic.Constant(expression, isTrue != isNegated);
        }

        return expression switch
        {
            UnaryExpression { NodeType: ExpressionType.Not } not => Translate(not.Operand, !isNegated),
            BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.And } both => Junction(both, !isNegated, isNegated),
            BinaryExpression { NodeType: ExpressionType.OrElse or ExpressionType.Or } either => Junction(either, isNegated, isNegated),
            BinaryExpression { NodeType: ExpressionType.Equal } equal => Equality(equal, equal.Left, equal.Right, isNegated),
            BinaryExpression { NodeType: ExpressionType.NotEqual } other => Equality(other, other.Left, other.Right, !isNegated),
            BinaryExpression comparison when RelationOf(comparison) is { } relation => Range(comparison, relation, isNegated),
            ConditionalExpression choice when !members.UsesDocument(choice.Test) =>
                Translate(Evaluator.Evaluate(choice.Test) is true ? choice.IfTrue : choice.IfFalse, isNegated),
            MemberExpression { Member.Name: "HasValue", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
                Logic.OneOf(expression, members.Find(owner), [null], !isNegated),
            TypeBinaryExpression test => TypeTest(test, isNegated),
            MethodCallExpression { Method.Name: not "get_Item" } call => Call(call, isNegated),
            _ => Logic.OneOf(expression, members.Find(expression), [!isNegated], isNegated: false),
        };
    }

    /// <summary>As in C#, the right side is not evaluated if the left one decides: <c>name == null || p.Name == name.Trim()</c>.</summary>
    private List<Condition> Junction(BinaryExpression junction, bool needsBoth, bool isNegated)
    {
        var left = Translate(junction.Left, isNegated);
        var isDecided = needsBoth ? left is [Never] : left is [];
        if (isDecided)
        {
            return left;
        }

        var right = Translate(junction.Right, isNegated);
        return needsBoth ? Logic.And(left, right) : Logic.Or(junction, left, right);
    }

    private List<Condition> Equality(Expression source, Expression left, Expression right, bool isNegated)
    {
        var (stored, given) = members.UsesDocument(left) ? (left, right) : (right, left);
        var value = members.ValueOf(given, source);
        if (stored.Type == typeof(bool) && value is bool truth)
        {
            return Translate(stored, isNegated == truth);
        }

        if (FindCountedArray(stored) is { } array && value is int count)
        {
            var atLeast = Comparisons.AtLeast(source, array, count, isNegated);
            var atMost = Comparisons.AtLeast(source, array, count + 1L, !isNegated);
            return isNegated ? Logic.Or(source, atLeast, atMost) : Logic.And(atLeast, atMost);
        }

        return Comparisons.Equal(source, members.Find(stored), [value], isNegated);
    }

    private List<Condition> Range(BinaryExpression comparison, Relation written, bool isNegated)
    {
        var isMemberFirst = members.UsesDocument(comparison.Left);
        var stored = isMemberFirst ? comparison.Left : comparison.Right;
        var value = members.ValueOf(isMemberFirst ? comparison.Right : comparison.Left, comparison);
        var relation = isMemberFirst ? written : written.Mirrored();
        if (FindCountedArray(stored) is { } array && value is int count)
        {
            var least = relation is Relation.Greater or Relation.LessOrEqual ? count + 1L : count;
            var isUpperBound = relation is Relation.Less or Relation.LessOrEqual;
            return Comparisons.AtLeast(comparison, array, least, isUpperBound != isNegated);
        }

        return Comparisons.Range(comparison, members.Find(stored), relation, value, isNegated);
    }

    /// <summary>Returns the array whose <c>Length</c>, <c>Count</c> or <c>Count()</c> this is; null for other expressions.</summary>
    private StoredMember? FindCountedArray(Expression expression)
    {
        var counted = expression switch
        {
            UnaryExpression { NodeType: ExpressionType.ArrayLength } length => length.Operand,
            MemberExpression { Member.Name: "Count" or "Length" } count => count.Expression,
            MethodCallExpression { Method.Name: "Count", Arguments: [var array] } call when IsLinq(call) => array,
            _ => null,
        };
        return counted is not null && members.Resolve(counted).Kind == JsonTypeInfoKind.Enumerable ? members.FindArray(counted) : null;
    }

    /// <summary>Translates <c>shape is Circle</c> to a filter on the type discriminator.</summary>
    private List<Condition> TypeTest(TypeBinaryExpression test, bool isNegated)
    {
        var member = members.Resolve(test.Expression);
        var polymorphism = member.Contract?.PolymorphismOptions;
        var discriminators = polymorphism?.DerivedTypes
            .Where(derived => test.TypeOperand.IsAssignableFrom(derived.DerivedType))
            .Select(derived => derived.TypeDiscriminator)
            .ToList();
        var isDerived = !test.TypeOperand.IsAssignableFrom(member.Type);
        if (!isDerived || discriminators is null or [] || discriminators.Contains(null) || member.IsEach)
        {
            throw Unsupported.Because(test, "It needs a derived type with a discriminator: [JsonDerivedType(typeof(Circle), \"circle\")].");
        }

        var discriminator = member with { Names = [.. member.Names, polymorphism!.TypeDiscriminatorPropertyName] };
        string[] values = [.. discriminators.Select(value => value is string name ? JsonText.Quote(name) : Invariant(value))];
        return isNegated
            ? [.. values.Select(value => new Filter(test, discriminator, "ne", value))]
            : [new Filter(test, discriminator, "in", values)];

        static string Invariant(object? number) => Convert.ToString(number, CultureInfo.InvariantCulture)!;
    }
}
