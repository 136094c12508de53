using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Reading;

/// <summary>Reads objects as they are before <see cref="IJsonOnDeserialized"/>, in which a type changes values on purpose.</summary>
internal static class Callbacks
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> WithoutCallbacks = [];

    /// <summary>Returns a contract for the same type that calls no callback, at any depth.</summary>
    public static JsonTypeInfo RemoveFrom(JsonTypeInfo contract) =>
        WithoutCallbacks.GetValue(contract.Options, Copy).GetTypeInfo(contract.Type);

    private static JsonSerializerOptions Copy(JsonSerializerOptions options)
    {
        var copy = new JsonSerializerOptions(options) { TypeInfoResolver = options.TypeInfoResolver?.WithAddedModifier(Remove) };
        copy.MakeReadOnly(); // only then do options cache their contracts
        return copy;
    }

    private static void Remove(JsonTypeInfo contract)
    {
        if (contract.OnDeserialized is not null) // the setter throws for kinds without callbacks
        {
            contract.OnDeserialized = null;
        }
    }
}
