using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>A test of one member, in two forms that agree.</summary>
/// <param name="Stored">The form for the cluster, which holds only if the field is stored.</param>
/// <param name="Holds">The form for the value that a missing field reads as.</param>
internal sealed record ValueTest(Condition Stored, Func<object?, bool> Holds)
{
    /// <summary>The values of which the member must have one; null if the test is no equality.</summary>
    public IReadOnlyList<object?>? Values { get; init; }

    /// <summary>The string that the member must contain, in the same case; null for other tests.</summary>
    public string? Substring { get; init; }

    /// <summary>Returns the condition for the documents that pass the test once they are read.</summary>
    public Condition On(StoredMember member)
    {
        Unsupported.RefuseComputed(member);
        if (Stored.IsFalse)
        {
            return False;
        }

        var passes = Or(Absence.AllOf(member).Select(IfMissing).Prepend(Stored));
        var hasTypes = And(member.Fields.Select(field => field.Parent!.CastTest ?? True));

        var undecided = member.ExcludesOtherForms
            ? Or(member.Fields.Select(field => field.IsRespelled).Append(Not(hasTypes)).Append(HasOtherForm(member)))
            : Or(Not(hasTypes), MayBeInfinite(member) ? FieldTest.HasType(member.Path, "string") : False);
        return new Comparison(member, this, Or(And(hasTypes, passes), new Undecided(undecided)));
    }

    /// <summary>The serializer writes an infinity as a string, which no range selects.</summary>
    private bool MayBeInfinite(StoredMember member) => Values is null && OtherForms.WritesNamedNumbers(member);

    /// <summary>Reading accepts <c>"7"</c> for 7, and a number for a named value, but the cluster tells them apart.</summary>
    private Condition HasOtherForm(StoredMember member) => member switch
    {
        _ when Values is [null] || member.IsUnionValue => False,
        { IsPlainNumber: true } => FieldTest.HasType(member.Path, "string"),
        { IsNumberAsText: true, HasOwnConverter: false } => FieldTest.HasType(member.Path, "number"),
        { HasFewValues: true } when member.AllValues.All(value => member.Write(value) is ['"', ..]) => UnsetEnum.HasOtherNumber(member),
        _ => False,
    };

    /// <summary>Returns the documents that pass the test because they lack a field.</summary>
    public Condition IfMissing(Absence absence)
    {
        if (!absence.IsKnown)
        {
            return absence.Undecided;
        }

        return absence.Meets(Holds) ? absence.Documents : False;
    }
}
