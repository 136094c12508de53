using System.Linq.Expressions;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>An expression that yields one of two operands: <c>?:</c>, <c>??</c> or <c>GetValueOrDefault</c>.</summary>
/// <param name="Test">The condition of <c>?:</c>, or the operand that may be null.</param>
internal sealed record Choice(Expression Node, Expression Test, Expression First, Expression Second)
{
    /// <summary>Returns the first choice that depends on the document, outside of nested lambdas; null if there is none.</summary>
    public static Choice? Find(Expression expression, MemberFinder members)
    {
        var search = new Search(members);
        search.Visit(expression);
        return search.Found;
    }

    private static Choice? Of(Expression node) => node switch
    {
        ConditionalExpression choice => new(node, choice.Test, choice.IfTrue, choice.IfFalse),
        BinaryExpression { NodeType: ExpressionType.Coalesce, Conversion: null } pair =>
            Of(pair.Left) ?? new(node, pair.Left, pair.Left, pair.Right),
        MethodCallExpression { Method.Name: "GetValueOrDefault", Object: { } owner } call
            when Nullable.GetUnderlyingType(owner.Type) is not null =>
            Of(owner) ?? new(node, owner, owner, call.Arguments is [var given] ? given : Expression.Default(node.Type)),
        _ => null,
    };

    private sealed class Search(MemberFinder members) : ExpressionVisitor
    {
        public Choice? Found { get; private set; }

        public override Expression? Visit(Expression? node)
        {
            if (node is null or LambdaExpression || !members.UsesDocument(node))
            {
                return node;
            }

            Found ??= Of(node);
            return Found is null ? base.Visit(node) : node;
        }
    }
}
