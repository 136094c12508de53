using System.Linq.Expressions;
using System.Numerics;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Patches;

/// <summary>Finds the members that typed patches and updates change, and checks their new values.</summary>
internal static class Targets
{
    public static StoredMember Find(LambdaExpression member, StoredMember document)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Writable(MemberFinder.Find(member, document), member);
    }

    /// <summary>Returns the place after a list's last element.</summary>
    /// <param name="inferred">The element's type as the compiler infers it, which may be a base type of the list's own.</param>
    public static StoredMember FindEnd(LambdaExpression list, StoredMember document, Type inferred)
    {
        ArgumentNullException.ThrowIfNull(list);
        var array = Writable(new MemberFinder(list, document).FindArray(list.Body), list);
        var declared = StoredMember.ItemTypeOf(array.ValueType);
        return array.Item(declared?.IsAssignableTo(inferred) == true ? declared : inferred, "-");
    }

    /// <summary>The compiler accepts a value of a wider type, but a document with it could not be read again.</summary>
    public static object? Fit(object? value, StoredMember target, Expression member)
    {
        if (value is null && target.CanBeNull)
        {
            return null;
        }

        var nearest = value is null ? null : Numbers.Fit(value, target.ValueType);
        return nearest is { IsExact: true }
            ? nearest.Value
            : throw new ArgumentException($"The value does not fit '{member}', whose type is {target.ValueType.Name}.", nameof(value));
    }

    /// <summary>Whether the serializer leaves the value out, and the missing field reads as that value again.</summary>
    public static bool IsLeftOut(object? value, StoredMember target) =>
        target.Omits(value) && Absence.Of(target, target).Meets(initial => Equals(initial, value));

    /// <summary>Returns the JSON of an increment's amount.</summary>
    public static string WriteAmount<TNumber>(TNumber amount, StoredMember target, Expression member)
        where TNumber : INumber<TNumber>
    {
        if (!target.IsPlainNumber)
        {
            throw Unsupported.Because(member, "The property is not stored as a plain number. Change it with UpdateAsync.");
        }

        if (!TNumber.IsFinite(amount) || (Numbers.IsInteger(target.ValueType) && !Numbers.IsInteger(typeof(TNumber))))
        {
            throw new ArgumentException($"The amount does not fit '{target.Path}', whose type is {target.ValueType.Name}.", nameof(amount));
        }

        return amount.ToString(null, CultureInfo.InvariantCulture);
    }

    private static StoredMember Writable(StoredMember target, Expression source)
    {
        if (target.Fields.FirstOrDefault(field => field.IsComputed) is { } computed)
        {
            throw Unsupported.Because(
                source, $"Reading ignores the stored '{computed.Path}'. Change what it is computed from, or give it a public setter.");
        }

        return target.Parent!.HasOwnConverter ? throw Unsupported.Because(source, "Set the whole id, without Value.") : target;
    }
}
