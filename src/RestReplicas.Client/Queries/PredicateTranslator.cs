using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>Translates a predicate to a condition that selects the same documents, or throws. This part has the logic.</summary>
internal sealed partial class PredicateTranslator(MemberFinder members)
{
    /// <exception cref="NotSupportedException">The cluster has no filter for the predicate.</exception>
    public static Condition Translate(LambdaExpression predicate, StoredMember document) =>
        new PredicateTranslator(new(predicate, document)).Translate(Inliner.Inline(predicate).Body);

    private Condition Translate(Expression expression)
    {
        if (!members.UsesDocument(expression))
        {
            return Constant(Evaluator.Evaluate(expression) is true);
        }

        return expression switch
        {
            UnaryExpression { NodeType: ExpressionType.Not } not => Negate(not.Operand),
            BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.And } both => Both(Translate(both.Left), both.Right),
            BinaryExpression { NodeType: ExpressionType.OrElse or ExpressionType.Or } any => Either(Translate(any.Left), any.Right),
            _ when Choice.Find(expression, members) is { } choice => Choose(expression, choice),
            BinaryExpression { NodeType: ExpressionType.Equal } equal => Equality(equal, equal.Left, equal.Right),
            BinaryExpression { NodeType: ExpressionType.NotEqual } other => Negate(other, Equality(other, other.Left, other.Right)),
            BinaryExpression range when Relations.Of(range.NodeType) is { } relation => Range(range, range.Left, relation, range.Right),
            MemberExpression { Member.Name: "HasValue", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
                Not(IsNull(owner)),
            TypeBinaryExpression test => TypeTest(test),
            MethodCallExpression { Method.Name: not "get_Item" } call => Call(call),
            _ => Comparisons.Equal(expression, members.Find(expression), [true]),
        };
    }

    private Condition Negate(Expression operand) => Negate(operand, Translate(operand));

    /// <summary>A Boolean is compared with its other value, because an index serves no negation.</summary>
    private static Condition Negate(Expression source, Condition condition) =>
        condition is Comparison { Member: { CanBeNull: false } member, Test.Values: [bool truth] }
            ? Comparisons.Equal(source, member, [!truth])
            : Not(condition);

    /// <summary>As in C#, the right side is not evaluated if the left one decides: <c>name != null &amp;&amp; …name.Trim()</c>.</summary>
    private Condition Both(Condition left, Expression right) => left.IsFalse ? left : And(left, Translate(right));

    private Condition Either(Condition left, Expression right) => left.IsTrue ? left : Or(left, Translate(right));

    /// <summary>Translates the expression once for each operand of a <c>??</c> or <c>?:</c> in it.</summary>
    private Condition Choose(Expression expression, Choice choice)
    {
        var takesFirst = choice.Node is ConditionalExpression ? Translate(choice.Test) : Not(IsNull(choice.Test));
        return Or(
            Both(takesFirst, Evaluator.Replace(expression, choice.Node, choice.First)),
            Both(Not(takesFirst), Evaluator.Replace(expression, choice.Node, choice.Second)));
    }

    private Condition IsNull(Expression operand) => members.UsesDocument(operand)
        ? Comparisons.Equal(operand, members.Find(operand), [null])
        : Constant(Evaluator.Evaluate(operand) is null);

    /// <summary>Translates <c>shape is Circle</c> to a test of the discriminator.</summary>
    private Condition TypeTest(TypeBinaryExpression test)
    {
        var member = members.Resolve(test.Expression);
        if (test.TypeOperand.IsAssignableFrom(member.Type) && member.CastTest is null)
        {
            return member.IsDocument ? True : Not(IsNull(test.Expression));
        }

        if (member is { IsUnionValue: true, Kind: JsonTypeInfoKind.Union })
        {
            return new ValueTest(Unions.Test(member, test.TypeOperand, test), test.TypeOperand.IsInstanceOfType).On(member);
        }

        var subtypes = Subtypes.Of(member.Contract?.PolymorphismOptions, test.TypeOperand)
            ?? throw Unsupported.Because(test, "It needs a type with a discriminator: [JsonDerivedType(typeof(Circle), \"circle\")].");
        return new ValueTest(subtypes.Test(member), test.TypeOperand.IsInstanceOfType).On(member);
    }
}
