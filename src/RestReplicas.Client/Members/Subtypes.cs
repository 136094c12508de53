using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Members;

/// <summary>The discriminators of a derived type, and of the types that derive from it.</summary>
/// <param name="Field">The name of the discriminator, usually <c>$type</c>.</param>
/// <param name="Values">As JSON.</param>
internal sealed record Subtypes(string Field, IReadOnlyList<string> Values)
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, StrongBox<Subtypes?>> OfContracts = [];

    /// <summary>For the type of a collection, the base type that declares its discriminator.</summary>
    public Type? Base { get; private init; }

    /// <summary>Returns the contract, and those of its declared derived types.</summary>
    public static IEnumerable<JsonTypeInfo> WithDerived(JsonTypeInfo contract) =>
        (contract.PolymorphismOptions?.DerivedTypes ?? [])
            .Select(derived => contract.Options.GetTypeInfo(derived.DerivedType))
            .Prepend(contract);

    /// <summary>Returns the contract of the derived type that an object's discriminator names, or else the given one.</summary>
    public static JsonTypeInfo TypeOf(JsonElement stored, JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions is not { } polymorphism
            || !stored.TryGetProperty(polymorphism.TypeDiscriminatorPropertyName, out var name))
        {
            return contract;
        }

        var derived = polymorphism.DerivedTypes.FirstOrDefault(each => $"{each.TypeDiscriminator}" == name.ToString());
        return derived.DerivedType is { } type ? contract.Options.GetTypeInfo(type) : contract;
    }

    /// <summary>Returns null unless the type and all that derive from it have a discriminator.</summary>
    public static Subtypes? Of(JsonPolymorphismOptions? polymorphism, Type type)
    {
        var discriminators = polymorphism?.DerivedTypes
            .Where(derived => type.IsAssignableFrom(derived.DerivedType))
            .Select(derived => derived.TypeDiscriminator)
            .ToList();
        return discriminators is null or [] || discriminators.Contains(null)
            ? null
            : new(polymorphism!.TypeDiscriminatorPropertyName, discriminators.ConvertAll(Write));
    }

    /// <summary>Returns the discriminators that base types give to the type of a collection; null if there are none.</summary>
    public static Subtypes? OfCollection(JsonTypeInfo contract) => OfContracts.GetValue(contract, _ => new(FindInBases(contract))).Value;

    public Condition Test(StoredMember owner) => FieldTest.In(owner.PathOf(Field), Values);

    public Condition IsMissing(StoredMember owner) => Condition.Not(FieldTest.Exists(owner.PathOf(Field)));

    /// <summary>Includes the documents without a discriminator, which release 1.0.2555 wrote through a derived type.</summary>
    public Condition TestOrMissing(StoredMember owner) => Condition.Or(Test(owner), IsMissing(owner));

    /// <summary>Decides <see cref="TestOrMissing"/> in the client, because the change feed has no filters.</summary>
    public bool Includes(JsonElement document) =>
        !document.TryGetProperty(Field, out var value)
        || Values.Contains(value.ValueKind == JsonValueKind.String ? Write(value.GetString()) : value.GetRawText());

    private static string Write(object? discriminator) =>
        discriminator is string name ? JsonText.Quote(name) : Convert.ToString(discriminator, CultureInfo.InvariantCulture)!;

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "An interface that documents are written with is not trimmed.")]
    private static Subtypes? FindInBases(JsonTypeInfo contract)
    {
        var bases = contract.Type.GetInterfaces().ToList();
        for (var type = contract.Type.BaseType; type is not null; type = type.BaseType)
        {
            bases.Add(type);
        }

        var found = bases.Select(DeclaredBy).OfType<Subtypes>().ToList();
        var own = Of(contract.PolymorphismOptions, contract.Type)?.Values ?? [];
        return found is [] ? null : found[0] with { Values = [.. found.SelectMany(subtypes => subtypes.Values).Union(own)] };

        Subtypes? DeclaredBy(Type type) =>
            Of(PolymorphismOf(type, contract.Options), contract.Type) is { } subtypes ? subtypes with { Base = type } : null;
    }

    /// <summary>A generated context may lack the base type, whose attributes then tell.</summary>
    private static JsonPolymorphismOptions? PolymorphismOf(Type type, JsonSerializerOptions options)
    {
        if (TryResolve(type, options) is { } contract)
        {
            return contract.PolymorphismOptions;
        }

        var name = type.GetCustomAttribute<JsonPolymorphicAttribute>(inherit: false)?.TypeDiscriminatorPropertyName;
        var polymorphism = new JsonPolymorphismOptions { TypeDiscriminatorPropertyName = name };
        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
        {
            polymorphism.DerivedTypes.Add(derived.TypeDiscriminator switch
            {
                string text => new(derived.DerivedType, text),
                int number => new(derived.DerivedType, number),
                _ => new(derived.DerivedType),
            });
        }

        return polymorphism;
    }

    private static JsonTypeInfo? TryResolve(Type type, JsonSerializerOptions options)
    {
        try
        {
            return options.TypeInfoResolver?.GetTypeInfo(type, options);
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            return null; // a base type need not be serializable
        }
    }
}
