using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>
/// Finds the value of a missing field by reading sample documents without it. Only the serializer knows that value: it may come from an
/// initializer, a constructor or a callback, and generated code ignores the initializers of <c>init</c> properties.
/// </summary>
internal static class Samples
{
    private const int MaxDepth = 3;

    private static readonly ConditionalWeakTable<JsonPropertyInfo, List<Sample>> Readable = [];

    /// <summary>Returns the values that several instances have for a missing field; none if that cannot be found out.</summary>
    public static List<object?> ReadMissing(StoredMember field)
    {
        var samples = field.IsComputed ? [] : Readable.GetValue(field.Property!, _ => Create(field));
        if (samples is [])
        {
            return field.Omits(field.Default) ? [field.Default] : [];
        }

        // A new instance reveals an initializer that changes slowly, such as DateTime.Today.
        var fresh = TryRead(samples[0].Contract, () => samples[0].Json, field.Property!);
        return fresh is null ? [] : [.. samples.Append(fresh).Select(sample => sample.Value)];
    }

    /// <summary>The sample with all other fields satisfies constructors that refuse null, and reveals values that depend on them.</summary>
    private static List<Sample> Create(StoredMember field)
    {
        var samples = new List<Sample?>();
        foreach (var contract in Subtypes.WithDerived(field.Parent!.Contract!).Where(contract => !contract.Type.IsAbstract))
        {
            var others = contract.Properties.Where(property => property.Name != field.Property!.Name).ToList();
            samples.Add(TryRead(contract, () => WriteObject(others.Where(property => property.IsRequired), depth: 0), field.Property!));
            samples.Add(TryRead(contract, () => WriteObject(others, depth: 0), field.Property!));
        }

        return [.. samples.OfType<Sample>()];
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

    private static string WriteObject(IEnumerable<JsonPropertyInfo> properties, int depth)
    {
        var fields = properties
            .Where(property => property is { IsExtensionData: false, Get: not null })
            .Select(property => $"{JsonText.Quote(property.Name)}:{WriteValue(StoredMember.Of(property), depth)}");
        return $"{{{string.Join(',', fields)}}}";
    }

    private static string WriteValue(StoredMember member, int depth) => member.Kind switch
    {
        JsonTypeInfoKind.Enumerable => "[]",
        JsonTypeInfoKind.Dictionary => "{}",
        JsonTypeInfoKind.Object when depth < MaxDepth && !member.Type.IsAbstract => WriteObject(member.Contract!.Properties, depth + 1),
        _ when member.HasOwnConverter => member.Write(member.Default),
        _ when member.IsText => "\"a@example.org\"",
        _ when Numbers.IsNumber(member.ValueType) => "1",
        _ when member.ValueType == typeof(bool) => "true",
        _ when member.ValueType == typeof(Guid) => $"\"{Guid.NewGuid()}\"",
        _ when member.ValueType == typeof(DateOnly) => "\"2001-02-03\"",
        _ when member.ValueType == typeof(DateTime) || member.ValueType == typeof(DateTimeOffset) => "\"2001-02-03T04:05:06Z\"",
        _ when member.ValueType == typeof(JsonElement) => "null",
        _ => member.Write(member.Default),
    };

    private sealed record Sample(JsonTypeInfo Contract, string Json, object? Value);
}
