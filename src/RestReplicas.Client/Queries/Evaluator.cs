using System.Collections;
using System.Linq.Expressions;
using System.Reflection;

namespace RestReplicas.Client.Queries;

/// <summary>Computes the parts of an expression that do not depend on the document. Generates no code, for native AOT.</summary>
internal static class Evaluator
{
    public static object? Evaluate(Expression expression) => expression switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Expression: ConstantExpression { Value: { } closure }, Member: FieldInfo field } => field.GetValue(closure),
        _ => Interpret(expression),
    };

    public static object? DefaultOf(Type type) => type.IsValueType ? Evaluate(Expression.Default(type)) : null;

    /// <summary>Returns an expression in which one node is replaced.</summary>
    public static Expression Replace(Expression whole, Expression node, Expression replacement) =>
        new Replacer(node, replacement.Type == node.Type ? replacement : Expression.Convert(replacement, node.Type)).Visit(whole)!;

    /// <summary>Returns the operand of a conversion to its nullable type, and other expressions unchanged.</summary>
    public static Expression WithoutLifting(Expression expression) =>
        expression is UnaryExpression { NodeType: ExpressionType.Convert, Operand: var operand }
        && Nullable.GetUnderlyingType(expression.Type) == operand.Type
            ? operand
            : expression;

    /// <summary>Returns the array that the compiler has converted to a span, as C# 14 does for <c>array.Contains(x)</c>.</summary>
    public static Expression WithoutSpan(Expression expression) => expression switch
    {
        { Type.IsByRefLike: false } => expression,
        MethodCallExpression { Method.Name: "op_Implicit" or "AsSpan", Arguments: [var array] } => WithoutSpan(array),
        UnaryExpression { NodeType: ExpressionType.Convert } conversion => WithoutSpan(conversion.Operand),
        _ => expression,
    };

    /// <summary>Whether the call is <c>Contains</c> for a span or a sequence, without a comparer.</summary>
    public static bool IsStaticContains(MethodCallExpression call) =>
        call is { Method.Name: "Contains", Arguments: [_, _] or [_, _, ConstantExpression { Value: null }] }
        && (call.Method.DeclaringType == typeof(Enumerable) || call.Method.DeclaringType == typeof(MemoryExtensions));

    private static object? Interpret(Expression expression)
    {
        var boxed = Expression.Convert(new SpanRemover(expression).Visit(expression), typeof(object));
        return Expression.Lambda<Func<object?>>(boxed).Compile(preferInterpretation: true)();
    }

    private static bool Contains(IEnumerable? values, object? value) => values is not null && values.Cast<object?>().Contains(value);

    private sealed class Replacer(Expression replaced, Expression replacement) : ExpressionVisitor
    {
        public override Expression? Visit(Expression? node) => node == replaced ? replacement : base.Visit(node);
    }

    /// <summary>Replaces calls with spans, which the interpreter cannot hold.</summary>
    private sealed class SpanRemover(Expression whole) : ExpressionVisitor
    {
        private static readonly MethodInfo ContainsMethod = new Func<IEnumerable?, object?, bool>(Contains).Method;

        protected override Expression VisitMethodCall(MethodCallExpression node)
        {
            if (!node.Arguments.Any(argument => argument.Type.IsByRefLike))
            {
                return base.VisitMethodCall(node);
            }

            var values = WithoutSpan(node.Arguments[0]);
            if (!IsStaticContains(node) || !values.Type.IsArray)
            {
                throw Unsupported.Because(whole, "It uses a span. Compute the value before the query, and use its variable.");
            }

            return Expression.Call(ContainsMethod, Visit(values), Expression.Convert(Visit(node.Arguments[1]), typeof(object)));
        }
    }
}
