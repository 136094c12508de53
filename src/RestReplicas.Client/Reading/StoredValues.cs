using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>Compares single stored values with those of an object. Other spellings, such as <c>2.0</c> for 2, are the same value.</summary>
internal static class StoredValues
{
    public static bool AreSame(JsonElement stored, object? value, StoredMember member)
    {
        var written = member.Write(value);
        if (written == stored.GetRawText() || written == Respell(stored, member))
        {
            return true;
        }

        // A converter that encrypts writes another text each time, so only values that have an equality can be compared.
        var hasEquality = value is string or ValueType;
        return written != member.Write(value) && (!hasEquality || Equals(value, member.Read(stored.GetRawText())));
    }

    /// <summary>Returns the JSON that this program writes for a stored value; null if it cannot read the value.</summary>
    public static string? Respell(JsonElement stored, StoredMember member)
    {
        try
        {
            return member.Write(member.Read(stored.GetRawText()));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return null;
        }
    }

    /// <summary>Whether the value of a property that is not read is lost: it differs, and is empty or mutable.</summary>
    public static bool IsDropped(JsonElement stored, object owner, ReadProperty property)
    {
        var member = property.Member;
        try
        {
            var value = member.Getter!(owner);
            var written = member.Write(value);
            var isEmpty = Equals(value, member.Default) || IsEmpty(written);
            if (!(isEmpty || PrivateState.IsMutable(property.Declaration!, member.Kind)) || written == JsonText.Write(stored.WriteTo))
            {
                return false;
            }

            var storedValue = member.Read(stored.GetRawText());
            return written != member.Write(storedValue) && PrivateState.HoldsValue(property.Declaration!, owner, storedValue);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's getter or converter throws
        {
            return !IsEmpty(stored.GetRawText());
        }
    }

    private static bool IsEmpty(string json) => json is "null" or "false" or "0" or "\"\"" or "[]" or "{}";
}
