using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>Writes JSON that a type is likely to read. Each variant has other values.</summary>
internal sealed record SampleWriter(int Variant, int Depth = 0)
{
    private const int MaxDepth = 3;

    private static readonly decimal[] Amounts = [1, 2, 1000, 1_000_000];

    public static IEnumerable<SampleWriter> All => Enumerable.Range(0, Amounts.Length).Select(variant => new SampleWriter(variant));

    private SampleWriter Inner => this with { Depth = Depth + 1 };

    public string WriteObject(IEnumerable<JsonPropertyInfo> properties)
    {
        var fields = properties
            .Where(property => property is { IsExtensionData: false, Get: not null })
            .Select(property => $"{JsonText.Quote(property.Name)}:{WriteValue(StoredMember.Of(property))}");
        return $"{{{string.Join(',', fields)}}}";
    }

    private string WriteValue(StoredMember member) => member.Kind switch
    {
        JsonTypeInfoKind.Enumerable => $"[{WriteItem(member)}]",
        JsonTypeInfoKind.Dictionary => Variant > 1 && WriteItem(member) is { } entry ? $"{{\"1\":{entry}}}" : "{}",
        JsonTypeInfoKind.Object when Depth < MaxDepth && !member.Type.IsAbstract => Inner.WriteObject(member.Contract!.Properties),
        _ when member.HasFewValues => member.Write(Choose([.. member.AllValues])),
        _ when member.HasOwnConverter => WriteDefault(member),
        _ when member.IsText => $"\"a{Amounts[Variant]}@example.org\"",
        _ when Numbers.IsNumber(member.ValueType) => $"{Math.Min(Amounts[Variant], MaxOf(member.ValueType))}",
        _ when member.ValueType == typeof(Guid) => $"\"{Guid.NewGuid()}\"",
        _ when member.ValueType == typeof(DateOnly) => $"\"2{Variant}01-02-03\"",
        _ when member.ValueType == typeof(DateTime) || member.ValueType == typeof(DateTimeOffset) => $"\"2{Variant}01-02-03T04:05:06Z\"",
        _ when member.ValueType == typeof(JsonElement) => "null",
        _ => WriteDefault(member),
    };

    /// <summary>Returns null for an empty collection.</summary>
    private string? WriteItem(StoredMember collection) =>
        Variant > 0 && Depth < MaxDepth && StoredMember.ItemTypeOf(collection.ValueType) is { } type
            ? Inner.WriteValue(collection.Element(type))
            : null;

    /// <summary>Spreads the variants from the first value to the last.</summary>
    private object Choose(List<object> values) => values[Variant * (values.Count - 1) / (Amounts.Length - 1)];

    private static string WriteDefault(StoredMember member) => member.Write(Evaluator.DefaultOf(member.Type));

    private static decimal MaxOf(Type number) => Numbers.RangeOf(Type.GetTypeCode(number))?.Max ?? decimal.MaxValue;
}
