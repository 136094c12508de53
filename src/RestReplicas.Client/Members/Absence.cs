using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Members;

/// <summary>The value that a member gets when a field on its path is missing from the document.</summary>
/// <param name="Field">The missing field: the member itself, or an object that contains it.</param>
/// <param name="IsKnown">False if the value differs between instances, is computed, or cannot be found out.</param>
/// <param name="Value">The member's value, or <see cref="StoredMember.Unreachable"/>.</param>
internal sealed record Absence(StoredMember Field, bool IsKnown, object? Value)
{
    public Condition Documents => Field.IsMissing;

    public bool HasValue => IsKnown && Value is not null && Value != StoredMember.Unreachable;

    public Undecided Undecided => new(
        Documents,
        $"lacks the field '{Field.Path}', and {Field.Parent!.ValueType.Name} gives it no constant value. "
        + "Store a value first: with PatchAsync, or with UpdateAsync(id, d => d) for each such document.");

    /// <summary>Returns a case for each field on the member's path.</summary>
    public static IEnumerable<Absence> AllOf(StoredMember member) => member.Fields.Select(field => Of(field, member));

    public static Absence Of(StoredMember field, StoredMember member)
    {
        if (field.Property!.IsRequired)
        {
            return new(field, IsKnown: true, StoredMember.Unreachable); // such a document cannot be read
        }

        var values = Samples.ReadMissing(field).ConvertAll(value => member.ValueIn(field, value));
        var isConstant = values.Count > 0 && values.TrueForAll(value => AreSame(member, value, values[0]));
        return new(field, isConstant, isConstant ? values[0] : null);
    }

    public bool Meets(Func<object?, bool> test) => IsKnown && Value != StoredMember.Unreachable && test(Value);

    private static bool AreSame(StoredMember member, object? one, object? other) =>
        Equals(one, other)
        || (member.ValueType.IsInstanceOfType(one) && member.ValueType.IsInstanceOfType(other) && member.Write(one) == member.Write(other));
}
