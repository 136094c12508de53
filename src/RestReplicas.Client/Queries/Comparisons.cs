using System.Collections;
using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>Creates the conditions that compare a member with values of the program.</summary>
internal static class Comparisons
{
    private const string IsNotOrdered =
        "The stored values do not have the order that they have in C#, or a converter writes them. " + Unsupported.UseText;

    /// <summary>The member is equal to one of the values.</summary>
    public static List<Condition> Equal(Expression source, StoredMember member, IEnumerable<object?> values, bool isNegated)
    {
        var possible = new List<object?>();
        foreach (var value in values)
        {
            if (value is null)
            {
                possible.Add(null);
            }
            else if (Fit(source, member, value) is { IsExact: true } nearest)
            {
                possible.Add(nearest.Value);
            }
        }

        return Logic.OneOf(source, member, possible, isNegated);
    }

    /// <summary>The member is less or greater than a value. As in C#, null is neither.</summary>
    public static List<Condition> Range(Expression source, StoredMember member, Relation relation, object? value, bool isNegated)
    {
        var bound = value is null ? null : Fit(source, member, value);
        if (bound?.Value is null)
        {
            var holdsForAll = bound is { Side: not 0 } && relation.Holds(bound.Side);
            return holdsForAll ? Logic.OneOf(source, member, [null], !isNegated) : Logic.Constant(source, isNegated);
        }

        relation = relation.To(bound);
        if (isNegated && !member.CanBeNull)
        {
            relation = relation.Negated();
            isNegated = false;
        }

        bool Holds(object? other) => relation.Holds(Comparer.DefaultInvariant.Compare(other, bound.Value));
        if (member.HasFewValues && (isNegated || !member.IsOrdered || member.OmitsDefault))
        {
            return Logic.OneOf(source, member, member.AllValues.Where(Holds), isNegated);
        }

        if (!member.IsOrdered)
        {
            throw Unsupported.Because(source, IsNotOrdered);
        }

        if (isNegated)
        {
            throw Unsupported.Because(source, "Its negation holds for null and for a range, and no filter finds both. Send two queries.");
        }

        if (member.OmitsDefault && Holds(member.Default))
        {
            throw Unsupported.Because(source, $"It holds for the member's default, which is not stored. {Unsupported.WriteAlways}");
        }

        return [RangeFilter(source, member, relation, bound.Value)];
    }

    /// <summary>The array has at least this many elements.</summary>
    public static List<Condition> AtLeast(Expression source, StoredMember array, long count, bool isNegated)
    {
        if (count is <= 0 or > int.MaxValue)
        {
            var holdsForAll = count <= 0;
            return Logic.Constant(source, holdsForAll != isNegated);
        }

        var last = array with { Names = [.. array.Names, (count - 1).ToString(CultureInfo.InvariantCulture)] };
        return [Filter.Exists(source, last, !isNegated)];
    }

    private static Filter RangeFilter(Expression source, StoredMember member, Relation relation, object bound)
    {
        if (bound is DateTime time)
        {
            var exact = TimeFilters.Exact(relation, time);
            return new(source, member, exact.Relation.Operator(), member.Write(exact.Bound));
        }

        return new(source, member, relation.Operator(), member.Write(bound));
    }

    private static NearestValue Fit(Expression source, StoredMember member, object value) =>
        Numbers.Fit(value, member.ValueType)
        ?? throw Unsupported.Because(source, $"The member has the type {member.ValueType.Name}, but the value {value.GetType().Name}.");
}
