using System.Linq.Expressions;
using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Queries;

/// <summary>How a member must compare with a bound.</summary>
internal enum Relation
{
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

internal static class Relations
{
    public static Relation? Of(ExpressionType type) => type switch
    {
        ExpressionType.LessThan => Relation.Less,
        ExpressionType.LessThanOrEqual => Relation.LessOrEqual,
        ExpressionType.GreaterThan => Relation.Greater,
        ExpressionType.GreaterThanOrEqual => Relation.GreaterOrEqual,
        _ => null,
    };

    public static FilterOperator Operator(this Relation relation) => relation switch
    {
        Relation.Less => FilterOperator.Lt,
        Relation.LessOrEqual => FilterOperator.Lte,
        Relation.Greater => FilterOperator.Gt,
        _ => FilterOperator.Gte,
    };

    /// <param name="order">Negative if the member is less than the bound, positive if it is greater, and otherwise 0.</param>
    public static bool Holds(this Relation relation, int order) => relation switch
    {
        Relation.Less => order < 0,
        Relation.LessOrEqual => order <= 0,
        Relation.Greater => order > 0,
        _ => order >= 0,
    };

    /// <summary>Returns the relation for swapped operands.</summary>
    public static Relation Mirrored(this Relation relation) => Of(isLower: !relation.Holds(1), includesBound: relation.Holds(0));

    /// <summary>Returns the relation to the nearest value of the member's type: <c>&gt; 2.6</c> is <c>&gt;= 3</c> for integers.</summary>
    public static Relation To(this Relation relation, NearestValue bound) =>
        Of(isLower: relation.Holds(1), includesBound: relation.Holds(bound.Side));

    private static Relation Of(bool isLower, bool includesBound) => (isLower, includesBound) switch
    {
        (true, true) => Relation.GreaterOrEqual,
        (true, false) => Relation.Greater,
        (false, true) => Relation.LessOrEqual,
        (false, false) => Relation.Less,
    };
}
