using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>Replaces each <c>Expression.Invoke</c> of a lambda with its body. Programs combine predicates that way.</summary>
/// <param name="arguments">The values of the parameters of the lambdas that are being inlined.</param>
internal sealed class Inliner(Dictionary<ParameterExpression, Expression> arguments) : ExpressionVisitor
{
    public static LambdaExpression Inline(LambdaExpression lambda) => (LambdaExpression)new Inliner([]).Visit(lambda);

    protected override Expression VisitParameter(ParameterExpression node) => arguments.GetValueOrDefault(node, node);

    protected override Expression VisitInvocation(InvocationExpression node)
    {
        if (LambdaOf(node.Expression) is not { } lambda)
        {
            return base.VisitInvocation(node);
        }

        var inner = new Dictionary<ParameterExpression, Expression>(arguments);
        foreach (var (parameter, argument) in lambda.Parameters.Zip(node.Arguments))
        {
            inner[parameter] = As(parameter.Type, Visit(argument));
        }

        return As(node.Type, new Inliner(inner).Visit(lambda.Body));
    }

    private static Expression As(Type type, Expression value) => value.Type == type ? value : Expression.Convert(value, type);

    private static LambdaExpression? LambdaOf(Expression target) => target switch
    {
        UnaryExpression { NodeType: ExpressionType.Quote } quote => LambdaOf(quote.Operand),
        ConstantExpression constant => constant.Value as LambdaExpression,
        _ => target as LambdaExpression,
    };
}
