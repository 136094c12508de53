using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Members;

/// <summary>
/// Finds the value of a missing field by reading sample documents without it. Only the serializer knows that value: it may come from an
/// initializer, a constructor or a callback, and generated code ignores the initializers of <c>init</c> properties.
/// </summary>
internal static class Samples
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, List<Sample>> Readable = [];

    /// <summary>Returns the values that several instances have for a missing field; none if that cannot be found out.</summary>
    public static List<object?> ReadMissing(StoredMember field)
    {
        var samples = field.IsComputed ? [] : SamplesOf(field.Parent!.Contract!, field.Property!);
        if (samples is [])
        {
            return field.Omits(field.Default) ? [field.Default] : [];
        }

        // Read a new instance too, to detect an initializer that changes slowly, such as DateTime.Today.
        var fresh = TryRead(samples[0].Contract, () => samples[0].Json, field.Property!);
        return fresh is null ? [] : [.. samples.Append(fresh).Select(sample => sample.Value)];
    }

    /// <summary>Whether a missing field is known to read as this value.</summary>
    public static bool IsInitially(object? value, JsonTypeInfo owner, string name) =>
        owner.Properties.FirstOrDefault(property => property.Name == name) is { IsRequired: false } property
        && SamplesOf(owner, property) is [var only]
        && Equals(only.Value, value);

    private static List<Sample> SamplesOf(JsonTypeInfo owner, JsonPropertyInfo missing) =>
        Readable.GetValue(missing, _ => Create(owner, missing));

    /// <summary>
    /// Creates the samples. Some have all other fields, to satisfy constructors that refuse null and to reveal dependent values.
    /// </summary>
    private static List<Sample> Create(JsonTypeInfo owner, JsonPropertyInfo missing)
    {
        var samples = new List<Sample?>();
        foreach (var contract in Subtypes.WithDerived(owner).Where(contract => !contract.Type.IsAbstract))
        {
            var others = contract.Properties.Where(property => property.Name != missing.Name).ToList();
            var required = others.FindAll(property => property.IsRequired);
            foreach (var writer in SampleWriter.All)
            {
                samples.Add(TryRead(contract, () => writer.WriteObject(required), missing));
                samples.Add(TryRead(contract, () => writer.WriteObject(others), missing));
            }
        }

        return [.. samples.OfType<Sample>().DistinctBy(sample => sample.Value)];
    }

    private static Sample? TryRead(JsonTypeInfo contract, Func<string> write, JsonPropertyInfo property)
    {
        try
        {
            var json = write();
            return new(contract, json, property.Get!(JsonSerializer.Deserialize(json, contract)!));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return null;
        }
    }

    private sealed record Sample(JsonTypeInfo Contract, string Json, object? Value);
}
