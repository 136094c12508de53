using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Gives fingerprints to the elements of one array. Two elements share a fingerprint if they differ in only one property, and that is
/// none of those that tend to say which thing an element is: its id, its type, its first property and its first string.
/// </summary>
internal sealed class ElementPrints(StoredMember item)
{
    /// <summary>A random number for each property with its value. A fingerprint combines all but one of them with XOR.</summary>
    private readonly Dictionary<(string Name, string Json), long> _numbers = [];

    public IReadOnlyList<long> Of(JsonElement element)
    {
        var parts = StoredPart.AllOf(element, item).ToList();
        var read = parts.FindAll(part => part.Member is not null);
        var identifying = parts.Where(part => ElementPairs.IsId(part.Name) || IsDiscriminator(part))
            .Concat(read.Take(1))
            .Concat(read.Where(part => part.Json.ValueKind == JsonValueKind.String).Take(1))
            .Select(NumberOf)
            .ToHashSet();
        var others = read.Select(NumberOf).Except(identifying).ToList();
        var whole = identifying.Concat(others).Aggregate(0L, (all, number) => all ^ number);
        return [whole, .. others.Select(number => whole ^ number)];
    }

    private bool IsDiscriminator(StoredPart part) => part.Name == item.Contract?.PolymorphismOptions?.TypeDiscriminatorPropertyName;

    private long NumberOf(StoredPart part)
    {
        var key = (part.Name, StoredPart.TextOf(part.Json));
        _numbers.TryAdd(key, Random.Shared.NextInt64());
        return _numbers[key];
    }
}
