using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Json;

/// <summary>Finds the stored values that reading has dropped, so that writing the object again would erase them.</summary>
internal static class DroppedValues
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, Dictionary<JsonPropertyInfo, MemberInfo>> Unread = [];
    private static readonly ConditionalWeakTable<JsonTypeInfo, StrongBox<bool>> Dropping = [];

    /// <param name="value">The object that was read from the JSON.</param>
    public static IEnumerable<DroppedValue> Find(ReadOnlySpan<byte> json, object value, JsonTypeInfo? contract) =>
        MayDrop(contract) ? Find(JsonText.Parse(json), value, contract) : [];

    /// <summary>Whether reading the type can drop a value. Most types cannot, so their documents need no comparison.</summary>
    private static bool MayDrop([NotNullWhen(true)] JsonTypeInfo? contract) =>
        contract is not null && Dropping.GetValue(contract, static root => new StrongBox<bool>(ReachesUnread(root, seen: []))).Value;

    private static bool ReachesUnread(JsonTypeInfo? contract, HashSet<Type> seen)
    {
        if (contract is null or { Kind: JsonTypeInfoKind.None } || !seen.Add(contract.Type))
        {
            return false;
        }

        var inner = contract.Kind == JsonTypeInfoKind.Object
            ? WrittenBy(contract).Select(property => StoredMember.Of(property).Contract).Concat(Subtypes.WithDerived(contract))
            : [ItemsOf(contract)];
        return UnreadOf(contract).Count > 0 || inner.Any(each => ReachesUnread(each, seen));
    }

    private static IEnumerable<JsonPropertyInfo> WrittenBy(JsonTypeInfo contract) =>
        contract.Properties.Where(property => property is { Get: not null, IsExtensionData: false });

    private static Dictionary<JsonPropertyInfo, MemberInfo> UnreadOf(JsonTypeInfo contract) => Unread.GetValue(contract, static owner =>
    {
        var unread =
            from property in WrittenBy(owner)
            let member = PrivateState.DeclarationOf(owner, property)
            where !Properties.IsRead(owner, property, member) && PrivateState.MayHoldValue(member)
            select (property, member);
        return unread.ToDictionary();
    });

    private static JsonTypeInfo? ItemsOf(JsonTypeInfo container) =>
        ItemTypeOf(container.Type) is { } type ? StoredMember.ContractOf(type, container.Options) : null;

    private static Type? ItemTypeOf(Type? container) =>
        container is null ? null : StoredMember.ItemTypeOf(container) ?? ItemTypeOf(container.BaseType);

    private static IEnumerable<DroppedValue> Find(JsonElement stored, object? value, JsonTypeInfo contract) =>
        (stored.ValueKind, contract.Kind, value) switch
        {
            (JsonValueKind.Object, JsonTypeInfoKind.Object, not null) => FindInObject(stored, value, contract),
            (JsonValueKind.Object, JsonTypeInfoKind.Dictionary, IDictionary entries) => stored.EnumerateObject()
                .Zip(StoredMember.ElementsOf(entries.Values))
                .SelectMany(pair => FindInside(pair.First.Name, pair.First.Value, pair.Second, ItemsOf(contract))),
            (JsonValueKind.Array, JsonTypeInfoKind.Enumerable, _) => stored.EnumerateArray()
                .Zip(StoredMember.ElementsOf(value))
                .SelectMany((pair, index) => FindInside($"{index}", pair.First, pair.Second, ItemsOf(contract))),
            _ => [],
        };

    private static IEnumerable<DroppedValue> FindInside(string name, JsonElement stored, object? value, JsonTypeInfo? contract) =>
        MayDrop(contract) ? Find(stored, value, contract).Select(inner => inner with { Path = $"{name}.{inner.Path}" }) : [];

    private static List<DroppedValue> FindInObject(JsonElement stored, object owner, JsonTypeInfo declared)
    {
        var contract = Subtypes.WithDerived(declared).FirstOrDefault(type => type.Type == owner.GetType(), declared);
        var names = contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var fields = stored.EnumerateObject().Join(WrittenBy(contract), field => field.Name, each => each.Name, ValueTuple.Create, names);
        var dropped = new List<DroppedValue>();
        foreach (var (field, property) in fields)
        {
            var member = StoredMember.Of(property);
            if (UnreadOf(contract).TryGetValue(property, out var unread) && IsDropped(field.Value, owner, member, unread))
            {
                dropped.Add(new DroppedValue(field.Name, unread));
            }
            else if (MayDrop(member.Contract) && Properties.IsRead(contract, property, property.AttributeProvider))
            {
                dropped.AddRange(FindInside(field.Name, field.Value, property.Get!(owner), member.Contract));
            }
        }

        return dropped;
    }

    /// <summary>
    /// Whether reading has dropped the stored value. A different, non-empty value counts as computed, unless it is mutable.
    /// </summary>
    private static bool IsDropped(JsonElement stored, object owner, StoredMember member, MemberInfo declaration)
    {
        try
        {
            var value = member.Getter!(owner);
            var written = member.Write(value);
            var isEmpty = Equals(value, member.Default) || IsEmpty(written);
            if (!(isEmpty || PrivateState.IsMutable(declaration, member.Kind)) || written == JsonText.Write(stored.WriteTo))
            {
                return false;
            }

            var storedValue = member.Read(stored.GetRawText());
            return written != member.Write(storedValue) && PrivateState.HoldsValue(declaration, owner, storedValue);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's getter or converter throws
        {
            return !IsEmpty(stored.GetRawText());
        }
    }

    private static bool IsEmpty(string json) => json is "null" or "false" or "0" or "\"\"" or "[]" or "{}";
}

/// <param name="Path">The value's place in the document.</param>
internal sealed record DroppedValue(string Path, MemberInfo Property)
{
    public string Name => $"{Property.DeclaringType!.Name.Split('`')[0]}.{Property.Name}";

    public string Advice =>
        $"The serializer does not read {Name}. {Remedy} With your own JSON context or resolver, it needs a setter that is at least "
        + $"internal. If the value need not be stored, add [JsonIgnore], or put \"{Name}\" into the option DiscardedProperties.";

    private string Remedy => Property.IsDefined(typeof(JsonIncludeAttribute))
        ? "Name its field after it, and give it a type that the serializer can create, such as IReadOnlyList."
        : "Add [JsonInclude] to read it into the field with its name.";
}
