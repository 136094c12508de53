using System.Collections;
using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>Creates the conditions that compare a member with values of the program.</summary>
internal static class Comparisons
{
    public const string IsNotOrdered = "The stored values do not have the order that they have in C#, or a converter writes them.";

    /// <summary>The member is equal to one of the values.</summary>
    public static Condition Equal(Expression source, StoredMember member, IEnumerable<object?> values)
    {
        var possible = new List<object?>();
        foreach (var value in values.Distinct())
        {
            if (value is null && member.CanBeNull)
            {
                possible.Add(null);
            }
            else if (member.WritesInfinity(value))
            {
                possible.Add(value);
            }
            else if (value is not null && Fit(source, member, value) is { IsExact: true } nearest)
            {
                possible.Add(nearest.Value);
            }
        }

        // The cluster's equality would also match other spellings of an instant.
        var instants = possible.OfType<string>().Where(text => member.IsText && InstantTexts.IsInstant(text)).ToList();
        var plain = possible.OfType<object>().Except(instants).SelectMany(value => CheckedFormsOf(source, member, value));
        var stored = Or(
            FieldTest.In(member.Path, plain),
            Or(instants.Select(text => Patterns.Test(member.Path, $"^{Patterns.Literal(text, ignoresCase: false)}$"))),
            possible.Contains(null) ? IsNull(member) : False);
        return new ValueTest(stored, possible.Contains) { Values = instants is [] ? possible : null }.On(member);
    }

    /// <summary>The member is less or greater than a value. As in C#, null is neither.</summary>
    public static Condition Range(Expression source, StoredMember member, Relation relation, object? value)
    {
        var bound = value is null ? null : Fit(source, member, value);
        if (bound?.Value is null)
        {
            var holdsForAll = bound is { Side: not 0 } && relation.Holds(bound.Side);
            return holdsForAll ? Not(Equal(source, member, [null])) : False;
        }

        relation = relation.To(bound);
        bool Holds(object? other) => other is not null && relation.Holds(Compare(other, bound.Value));
        if (member.HasFewValues && (!member.IsOrdered || member.OmitsDefault))
        {
            return Equal(source, member, member.AllValues.Concat(UnsetEnum.ValuesOf(member)).Where(Holds));
        }

        if (!member.IsOrdered)
        {
            throw Unsupported.InPredicate(source, IsNotOrdered);
        }

        if (bound.Value is string text && InstantTexts.IsInstant(text))
        {
            throw Unsupported.InPredicate(source, $"It would compare \"{text}\" as an instant, as for a DateTimeOffset.");
        }

        return new ValueTest(RangeTest(member, relation, bound.Value), Holds).On(member);
    }

    /// <summary>The array has at least this many elements.</summary>
    public static Condition AtLeast(StoredMember array, long count)
    {
        if (count is <= 0 or > int.MaxValue)
        {
            return Constant(count <= 0);
        }

        var hasLast = FieldTest.Exists(array.PathOf((count - 1).ToString(CultureInfo.InvariantCulture)));
        return new ValueTest(hasLast, value => StoredMember.ElementsOf(value).Count() >= count).On(array);
    }

    /// <summary>Compares two values of a member, and strings ordinally.</summary>
    public static int Compare(object? one, object? other) =>
        one is string text ? string.CompareOrdinal(text, (string?)other) : Comparer.DefaultInvariant.Compare(one, other);

    /// <summary>Returns the JSON of all stored values that are equal to a value.</summary>
    public static string[] FormsOf(StoredMember member, object? value) => value is DateTime time && !member.HasOwnConverter
        ? [.. TimeFilters.EqualTimes(time).Select(equal => member.Write(equal))]
        : [member.Write(value)];

    private static string[] CheckedFormsOf(Expression source, StoredMember member, object value)
    {
        if (value is decimal && member.IsNumberAsText)
        {
            throw Unsupported.InPredicate(source, "The number is stored as a string, and \"1.0\" is not \"1\".");
        }

        return FormsOf(member, value) switch
        {
            [['{' or '[', ..]] => throw Unsupported.Because(source, "Objects and lists cannot be compared whole. Compare their values."),
            var forms => forms,
        };
    }

    /// <summary>The cluster's test also holds for an array that contains a null.</summary>
    private static Condition IsNull(StoredMember member)
    {
        var mayBeArray = member.Kind == JsonTypeInfoKind.Enumerable || member.HasOwnConverter || member.Type == typeof(object);
        var isArray = mayBeArray && member.Names.Count > 0 ? FieldTest.HasType(member.Path, "array") : False;
        return And(FieldTest.HasType(member.Path, "null"), Not(isArray));
    }

    private static FieldTest RangeTest(StoredMember member, Relation relation, object bound)
    {
        if (bound is DateTime time)
        {
            var exact = TimeFilters.Exact(relation, time);
            return new(member.Path, exact.Relation.Operator(), member.Write(exact.Bound));
        }

        return new(member.Path, relation.Operator(), member.Write(bound));
    }

    private static NearestValue Fit(Expression source, StoredMember member, object value) =>
        Numbers.Fit(value, member.ValueType)
        ?? throw Unsupported.Because(source, $"The property has the type {member.ValueType.Name}, but the value {value.GetType().Name}.");
}
