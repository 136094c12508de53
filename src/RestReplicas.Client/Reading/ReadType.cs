using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>A type's cached metadata for the checks of a read.</summary>
internal sealed class ReadType
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, ReadType> Known = [];

    private readonly Dictionary<string, ReadProperty> _properties;
    private readonly HashSet<string> _fieldNames;
    private readonly Lazy<bool> _mayChangeValues;
    private readonly Lazy<Exception?> _creationFailure;

    private ReadType(JsonTypeInfo contract)
    {
        Contract = contract;
        var names = contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var named = contract.Properties.Where(property => !property.IsExtensionData).ToList();
        _fieldNames = new(named.Select(property => property.Name), names);
        _properties = named.Where(property => property.Get is not null)
            .ToDictionary(property => property.Name, property => new ReadProperty(contract, property), names);
        var unread = contract.Properties.FirstOrDefault(property => property is { IsExtensionData: true, Set: null });
        UnreadExtensionData = unread is null ? null : new ReadProperty(contract, unread);
        _mayChangeValues = new(() => Reachable.Any(type => !type.IsPlain));
        _creationFailure = new(FindCreationFailure);
    }

    public JsonTypeInfo Contract { get; }

    /// <summary>The property with <c>[JsonExtensionData]</c>, if the serializer cannot fill it.</summary>
    public ReadProperty? UnreadExtensionData { get; }

    /// <summary>False for most types: their values are simply assigned, so that their documents need no comparison.</summary>
    public bool MayChangeValues => _mayChangeValues.Value;

    /// <summary>Whether the type, or one inside it, has an <see cref="IJsonOnDeserialized"/> callback.</summary>
    public bool HasCallbacks => Reachable.Any(type => type.Contract.OnDeserialized is not null);

    /// <summary>Why the serializer can never create the type, whatever is stored; null if it can.</summary>
    public Exception? CreationFailure => _creationFailure.Value;

    /// <summary>The type of a list's elements, or of a dictionary's values; null if it is not known.</summary>
    public ReadType? Items => field ??= FindItems();

    private List<ReadType> WithDerived => field ??= [.. Subtypes.WithDerived(Contract).Select(Of)];

    /// <summary>This type, and all that can occur inside it.</summary>
    private HashSet<ReadType> Reachable => field ??= AddReachable([]);

    private HashSet<string> ReachableNames =>
        field ??= [.. Reachable.SelectMany(type => type._properties.Values).SelectMany(each => new[] { each.Name, each.FullName })];

    private bool IsPlain =>
        _properties.Values.All(property => property.IsPlain || property.IsComputed)
        && UnreadExtensionData is null
        && !Stacks.IsStack(Contract.Type);

    public static ReadType Of(JsonTypeInfo contract) => Known.GetValue(contract, static known => new ReadType(known));

    /// <summary>Returns null if a converter of the property reads the member.</summary>
    public static ReadType? Of(StoredMember member) => member.Contract is { } contract ? Of(contract) : null;

    /// <summary>Returns the derived type that an object has.</summary>
    public ReadType TypeOf(object value) => WithDerived.Find(type => type.Contract.Type == value.GetType()) ?? this;

    /// <summary>Returns the derived type that an object's discriminator names.</summary>
    public ReadType TypeOfStored(JsonElement stored)
    {
        if (Contract.PolymorphismOptions is not { } subtypes
            || !stored.TryGetProperty(subtypes.TypeDiscriminatorPropertyName, out var name))
        {
            return this;
        }

        var derived = subtypes.DerivedTypes.FirstOrDefault(each => $"{each.TypeDiscriminator}" == name.ToString());
        return WithDerived.Find(type => type.Contract.Type == derived.DerivedType) ?? this;
    }

    /// <summary>Returns null if no property is written under this name.</summary>
    public ReadProperty? PropertyOf(string field) => _properties.GetValueOrDefault(field);

    /// <summary>Whether a property has the field's name, even an ignored one.</summary>
    public bool Knows(string field) => _fieldNames.Contains(field);

    /// <summary>Whether one of these properties can occur inside the type.</summary>
    public bool Reaches(ISet<string> properties) => ReachableNames.Overlaps(properties);

    private static Type? ItemTypeOf(Type? container) =>
        container is null ? null : StoredMember.ItemTypeOf(container) ?? ItemTypeOf(container.BaseType);

    private ReadType? FindItems() =>
        Contract.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary
        && ItemTypeOf(Contract.Type) is { } type
        && StoredMember.ContractOf(type, Contract.Options) is { } contract
            ? Of(contract)
            : null;

    /// <summary>The serializer checks that it can create a type before it reads on. So JSON that ends there runs no constructor.</summary>
    private Exception? FindCreationFailure()
    {
        if (Contract is { Kind: JsonTypeInfoKind.None } or { CreateObject: not null })
        {
            return null;
        }

        // A first name ends the search for "$id". A base type gets none, because a missing discriminator is a fault of the data.
        var beginning = Contract switch
        {
            { Kind: JsonTypeInfoKind.Enumerable } => "[",
            { PolymorphismOptions: null } => "{\"\":",
            _ => "{",
        };
        try
        {
            JsonSerializer.Deserialize(beginning, Contract);
            return null;
        }
        catch (JsonException)
        {
            return null;
        }
        catch (Exception error) when (error is NotSupportedException or InvalidOperationException)
        {
            return error;
        }
    }

    private HashSet<ReadType> AddReachable(HashSet<ReadType> found)
    {
        // Options that are not in use yet make a new contract each time.
        if (!found.Any(type => type.Contract.Type == Contract.Type))
        {
            found.Add(this);
            var ofProperties = _properties.Values.Where(property => !property.IsComputed).Select(property => Of(property.Member));
            foreach (var inner in ofProperties.Concat(WithDerived).Append(Items))
            {
                inner?.AddReachable(found);
            }
        }

        return found;
    }
}
