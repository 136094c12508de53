using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

// Translates ==, <, and CompareTo.
internal sealed partial class PredicateTranslator
{
    private Condition Equality(Expression source, Expression left, Expression right)
    {
        if (!members.UsesDocument(left))
        {
            return Equality(source, right, left);
        }

        var value = members.ValueOf(right, source);
        if (left.Type == typeof(bool) && value is bool truth)
        {
            return truth ? Translate(left) : Negate(left);
        }

        if (value is 0 && AsCompareCall(left) is { } call)
        {
            var operands = OperandsOf(call);
            return call.Method.DeclaringType == typeof(string) ? StringEquality(call) : Equality(source, operands[0], operands[1]);
        }

        return IsOneOf(source, left, [value]);
    }

    private Condition IsOneOf(Expression source, Expression stored, IEnumerable<object?> values)
    {
        var part = DatePart.Find(stored, members);
        if (part?.Name == "Month")
        {
            return part.InMonths(values.ToHashSet().Contains);
        }

        if (FindCountedArray(stored) is null && part is null)
        {
            return Comparisons.Equal(source, members.Find(stored), values);
        }

        return Or(values.Select(value =>
            And(Bound(source, stored, Relation.GreaterOrEqual, value), Bound(source, stored, Relation.LessOrEqual, value))));
    }

    private Condition Range(Expression source, Expression left, Relation relation, Expression right) => members.UsesDocument(left)
        ? Bound(source, left, relation, members.ValueOf(right, source))
        : Range(source, right, relation.Mirrored(), left);

    private Condition Bound(Expression source, Expression stored, Relation relation, object? value)
    {
        if (value is 0 && AsCompareCall(stored) is { } call)
        {
            var operands = OperandsOf(call);
            return IgnoresCase(call)
                ? throw Unsupported.InPredicate(call, "Strings are ordered by their code points, so case counts.")
                : Order(call, operands[0], relation, operands[1]);
        }

        if (AsLinqCall(stored, "Count") is var (list, test) && (relation, value) is (Relation.Greater, 0) or (Relation.GreaterOrEqual, 1))
        {
            return Any(list, test.Parameters[0], test.Body);
        }

        if (FindCountedArray(stored) is { } array && value is int count)
        {
            var hasEnough = Comparisons.AtLeast(array, relation is Relation.Greater or Relation.LessOrEqual ? count + 1L : count);
            return relation is Relation.Less or Relation.LessOrEqual ? Not(hasEnough) : hasEnough;
        }

        return DatePart.Find(stored, members)?.Range(source, relation, value)
            ?? Comparisons.Range(source, members.Find(stored), relation, value);
    }

    /// <summary>Unlike the operators, <c>Compare</c> puts null before all values.</summary>
    private Condition Order(Expression source, Expression left, Relation relation, Expression right)
    {
        if (!members.UsesDocument(left))
        {
            return Order(source, right, relation.Mirrored(), left);
        }

        var isNull = left.Type.IsValueType ? False : IsNull(left);
        return members.ValueOf(right, source) is { } value
            ? Or(Bound(source, left, relation, value), And(isNull, Constant(relation.Holds(-1))))
            : Or(And(Not(isNull), Constant(relation.Holds(1))), And(isNull, Constant(relation.Holds(0))));
    }

    private static MethodCallExpression? AsCompareCall(Expression expression) =>
        expression is MethodCallExpression { Method.Name: "CompareTo" or "Compare" or "CompareOrdinal" } call
        && IsOfDotNet(call)
        && OperandsOf(call).Length == 2
            ? call
            : null;

    /// <summary>Returns the array whose <c>Length</c>, <c>Count</c> or <c>Count()</c> this is; null for other expressions.</summary>
    private StoredMember? FindCountedArray(Expression expression)
    {
        var counted = Evaluator.WithoutLifting(expression) switch
        {
            UnaryExpression { NodeType: ExpressionType.ArrayLength } length => length.Operand,
            MemberExpression { Member.Name: "Count" or "Length" } count => count.Expression,
            MethodCallExpression { Method.Name: "Count", Arguments: [var array] } call when IsOfDotNet(call) => array,
            _ => null,
        };
        return counted is not null && members.Resolve(counted).Kind == JsonTypeInfoKind.Enumerable ? members.FindArray(counted) : null;
    }
}
