using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Members;

/// <summary>The value 0 of an enumeration that has no name for it. The serializer stores it as a number, even among names.</summary>
internal static class UnsetEnum
{
    /// <summary>Returns that value if the member can store it; otherwise none.</summary>
    public static object[] ValuesOf(StoredMember member)
    {
        if (!member.ValueType.IsEnum || member.IsInUniqueIndex)
        {
            return [];
        }

        var zero = Enum.ToObject(member.ValueType, 0);
        try
        {
            return !member.AllValues.Contains(zero) && member.Write(zero) == "0" ? [zero] : [];
        }
        catch (Exception error) when (error is not OutOfMemoryException) // a converter may refuse values without a name
        {
            return [];
        }
    }

    /// <summary>Returns the condition that a member which is written by name has a number that this program would not write.</summary>
    public static Condition HasOtherNumber(StoredMember member)
    {
        var isUnset = FieldTest.In(member.Path, ValuesOf(member).Select(member.Write));
        return Condition.And(FieldTest.HasType(member.Path, "number"), Condition.Not(isUnset));
    }
}
