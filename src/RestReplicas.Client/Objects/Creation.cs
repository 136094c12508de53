using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Objects;

/// <summary>Finds the types that the serializer can never create, whatever is stored.</summary>
internal static class Creation
{
    /// <summary>Also checks the elements of a collection. Returns null if all can be created.</summary>
    public static string? FindFault(Type type, JsonSerializerOptions options)
    {
        var seen = new HashSet<Type>();
        for (var next = type; next is not null && seen.Add(next) && StoredMember.ContractOf(next, options) is { } contract;)
        {
            if (!CollectionContracts.CanReplace(contract) && FindFault(contract) is { } fault)
            {
                return fault;
            }

            next = contract.ElementType;
        }

        return null;
    }

    /// <summary>Returns the reason and the advice; null if the type can be created.</summary>
    public static string? FindFault(JsonTypeInfo contract)
    {
        if (CanCreate(contract))
        {
            return null;
        }

        var name = TypeNames.Of(contract.Type);
        return contract switch
        {
            _ when TypeNames.IsOfDotNet(contract.Type) => TypeNames.AdviseConverter(contract.Type),
            { Kind: not JsonTypeInfoKind.Object } =>
                $"The serializer cannot create the collection {name}. Use a list, or give {name} ICollection<T> and a public constructor "
                + "without parameters.",
            { Type.IsAbstract: true } => $"The serializer cannot create {name}. Declare its derived types on it, with [JsonDerivedType].",
            _ => $"The serializer cannot create {name}. Give it a constructor with [JsonConstructor], which may be private, and whose "
                + "parameters have the names and the types of its properties.",
        };
    }

    /// <summary>The serializer checks that it can create a type before it reads on. So JSON that ends there runs no constructor.</summary>
    private static bool CanCreate(JsonTypeInfo contract)
    {
        // A first name ends the search for "$id". For an abstract base type, a missing discriminator is a fault of the data.
        var beginning = contract switch
        {
            { Kind: JsonTypeInfoKind.None or JsonTypeInfoKind.Union } or { Kind: JsonTypeInfoKind.Object, CreateObject: not null } => null,
            { Kind: JsonTypeInfoKind.Enumerable } => "[]",
            { Kind: JsonTypeInfoKind.Dictionary } => "{}",
            { PolymorphismOptions: not null, Type.IsAbstract: true } => null,
            _ => "{\"\":",
        };
        if (beginning is null)
        {
            return true;
        }

        try
        {
            JsonSerializer.Deserialize(beginning, contract);
            return true;
        }
        catch (JsonException)
        {
            return true;
        }
        catch (Exception error) when (error is NotSupportedException or InvalidOperationException)
        {
            return false;
        }
    }
}
