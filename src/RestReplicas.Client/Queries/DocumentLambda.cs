using System.Linq.Expressions;
using System.Reflection;

namespace RestReplicas.Client.Queries;

/// <summary>Rewrites a condition on a <see cref="Document{T}"/> as one on its value.</summary>
internal sealed class DocumentLambda(ParameterExpression document, ParameterExpression value) : ExpressionVisitor
{
    private static readonly MethodInfo IdMethod = new Func<object, string>(Id).Method;

    /// <exception cref="NotSupportedException">The condition uses more of the document than its value and its id.</exception>
    public static Expression<Func<T, bool>> OnValue<T>(Expression<Func<Document<T>, bool>> predicate)
    {
        var value = Expression.Parameter(typeof(T), $"{predicate.Parameters[0].Name}.Value");
        return Expression.Lambda<Func<T, bool>>(new DocumentLambda(predicate.Parameters[0], value).Visit(predicate.Body), value);
    }

    /// <summary>Whether the call stands for the document's id.</summary>
    public static bool IsId(MethodCallExpression call) => call.Method == IdMethod;

    protected override Expression VisitMember(MemberExpression node) => node.Expression != document ? base.VisitMember(node) : Of(node);

    protected override Expression VisitParameter(ParameterExpression node) =>
        node == document ? throw Unsupported.Because(node, "It is the whole document. Test its Value or its Id.") : node;

    private static string Id(object document) => throw new UnreachableException();

    private Expression Of(MemberExpression access) => access.Member.Name switch
    {
        nameof(Document<>.Value) => value,
        nameof(Document<>.Id) => Expression.Call(IdMethod, Expression.Convert(value, typeof(object))),
        _ => throw Unsupported.Because(access, "Test the Value or the Id, or pass a filter such as $\".updatedAt[gte]={time}\" to Where."),
    };
}
