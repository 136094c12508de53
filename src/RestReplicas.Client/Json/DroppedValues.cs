using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Json;

/// <summary>Finds a stored value that reading drops, so that writing the object again would erase it.</summary>
internal static class DroppedValues
{
    /// <summary>Returns the path of the first such value; null if there is none.</summary>
    public static string? Find(JsonElement stored, JsonTypeInfo? contract) => (stored.ValueKind, contract?.Kind) switch
    {
        (JsonValueKind.Object, JsonTypeInfoKind.Object) => FindInObject(stored, ActualContract(stored, contract!)),
        (JsonValueKind.Object, JsonTypeInfoKind.Dictionary) =>
            FindInItems(stored.EnumerateObject().Select(entry => (entry.Name, entry.Value)), contract!),
        (JsonValueKind.Array, JsonTypeInfoKind.Enumerable) =>
            FindInItems(stored.EnumerateArray().Select((element, index) => ($"{index}", element)), contract!),
        _ => null,
    };

    private static string? FindInItems(IEnumerable<(string Name, JsonElement Value)> items, JsonTypeInfo container)
    {
        var contract = ItemTypeOf(container.Type) is { } type ? StoredMember.ContractOf(type, container.Options) : null;
        return contract is null or { Kind: JsonTypeInfoKind.None }
            ? null
            : items.Select(item => FindInside(item.Name, item.Value, contract)).FirstOrDefault(path => path is not null);
    }

    private static Type? ItemTypeOf(Type? container) =>
        container is null ? null : StoredMember.ItemTypeOf(container) ?? ItemTypeOf(container.BaseType);

    private static string? FindInside(string name, JsonElement value, JsonTypeInfo? contract) =>
        Find(value, contract) is { } path ? $"{name}.{path}" : null;

    private static string? FindInObject(JsonElement stored, JsonTypeInfo contract)
    {
        var names = contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var unread = UnreadProperties.Of(contract);
        var owner = new Lazy<object?>(() => TryRead(stored, contract));
        var written = contract.Properties.Where(property => property.Get is not null);
        var fields = stored.EnumerateObject().Join(written, field => field.Name, property => property.Name, ValueTuple.Create, names);
        foreach (var (field, property) in fields)
        {
            var member = StoredMember.Of(property);
            var isRead = Properties.IsRead(contract, property, property.AttributeProvider);
            var holdsValue = unread.Contains(property) || (!isRead && UnreadProperties.ShowsHiddenList(property, owner));
            if (holdsValue && owner.Value is { } read && !IsKept(field.Value, member, property.Get!(read)))
            {
                return field.Name;
            }

            if ((isRead || holdsValue) && FindInside(field.Name, field.Value, member.Contract) is { } path)
            {
                return path;
            }
        }

        return null;
    }

    private static bool IsKept(JsonElement stored, StoredMember member, object? value)
    {
        var written = member.Write(value);
        try
        {
            return written == JsonText.Write(stored.WriteTo) || written == member.Write(member.Read(stored.GetRawText()));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // a type that is only written need not be readable
        {
            return false;
        }
    }

    private static JsonTypeInfo ActualContract(JsonElement stored, JsonTypeInfo declared) =>
        declared.PolymorphismOptions is not null && TryRead(stored, declared) is { } value
            ? declared.Options.GetTypeInfo(value.GetType())
            : declared;

    private static object? TryRead(JsonElement stored, JsonTypeInfo contract)
    {
        try
        {
            return WholeNumbers.Deserialize(Encoding.UTF8.GetBytes(stored.GetRawText()), contract);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // an object that is populated may have no usable constructor
        {
            return null;
        }
    }
}
