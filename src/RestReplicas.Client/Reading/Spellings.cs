using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Refuses a document with a name in a third spelling, such as <c>PRICE</c> beside <c>price</c> and <c>Price</c>. The serializer would read
/// its value, but a query takes the field for missing.
/// </summary>
internal sealed class Spellings
{
    private const int MaxNameLength = 256;

    private const string RepairOfBoth =
        "It has both fields, so a rename would lose a value. Read it through Collection<JsonElement>, and put it with the right one.";

    private static readonly ConditionalWeakTable<JsonTypeInfo, Spellings> OfContracts = [];

    /// <summary>The names of the properties of all types in the documents, in any case.</summary>
    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _names;

    /// <summary>The spellings that every property of that name accepts.</summary>
    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _accepted;

    private Spellings(JsonTypeInfo contract)
    {
        var byName = PropertiesIn(contract).GroupBy(property => property.Name, StringComparer.OrdinalIgnoreCase).ToList();
        var accepted = byName.SelectMany(same => same.Select(NamesOf).Aggregate((some, others) => some.Intersect(others)));
        _names = byName.Select(same => same.Key).ToFrozenSet(StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();
        _accepted = accepted.ToFrozenSet(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
    }

    /// <exception cref="JsonException">A name has a third spelling.</exception>
    public static void Check(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        if (contract.Options.PropertyNameCaseInsensitive && OfContracts.GetValue(contract, static each => new(each)).MayHaveThird(json))
        {
            ThrowForThird(JsonText.Parse(json), new StoredMember(contract.Options, contract.Type) { Contract = contract });
        }
    }

    private static IEnumerable<string> NamesOf(JsonPropertyInfo property) =>
        Properties.OtherNameOf(property) is { } other ? [property.Name, other] : [property.Name];

    private static List<JsonPropertyInfo> PropertiesIn(JsonTypeInfo document)
    {
        var contracts = new List<JsonTypeInfo> { document };
        var seen = new HashSet<Type> { document.Type };
        for (var next = 0; next < contracts.Count; next++)
        {
            contracts.AddRange(TypesIn(contracts[next]).Where(seen.Add).Select(ContractOf).OfType<JsonTypeInfo>().ToList());
        }

        return [.. contracts.SelectMany(contract => contract.Properties).Where(property => !property.IsExtensionData)];

        JsonTypeInfo? ContractOf(Type type) => StoredMember.ContractOf(type, document.Options);
    }

    private static IEnumerable<Type> TypesIn(JsonTypeInfo contract) =>
    [
        .. from property in contract.Properties
           where property.CustomConverter is null && Properties.IsRead(contract, property)
           select property.PropertyType,
        .. (contract.PolymorphismOptions?.DerivedTypes ?? []).Select(derived => derived.DerivedType),
        .. contract.Kind == JsonTypeInfoKind.Union ? contract.UnionCases.Select(each => each.CaseType) : [],
        .. contract.ElementType is { } element ? [element] : (Type[])[],
    ];

    /// <summary>Looks at the names alone, without their places. This is quick, and true for few documents.</summary>
    private bool MayHaveThird(ReadOnlySpan<byte> json)
    {
        Span<char> buffer = stackalloc char[MaxNameLength];
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = 1024 });
        while (reader.Read())
        {
            if (reader.TokenType != JsonTokenType.PropertyName || reader.ValueSpan.Length > MaxNameLength)
            {
                continue;
            }

            var name = buffer[..reader.CopyString(buffer)];
            if (!_accepted.Contains(name) && _names.Contains(name))
            {
                return true;
            }
        }

        return false;
    }

    private static string AdviseRename(StoredMember misspelt, string path) => misspelt.CSharpPath is { } property
        ? $"Rename it in all such documents: Where($\"{misspelt.Path}[exists]=true&{path}[exists]=false\")"
            + $".ModifyAsync(u => u.Rename(\"{misspelt.Path}\", d => d.{property}))."
        : "Read the document through Collection<JsonElement>, and put it with the corrected name.";

    private static void ThrowForThird(JsonElement json, StoredMember owner)
    {
        foreach (var (name, value, member, _) in StoredPart.AllOf(json, owner))
        {
            if (member is null)
            {
                continue;
            }

            var inner = member with { Parent = owner, Names = [.. owner.Names, name] };
            if (member.Property is { } property && !NamesOf(property).Contains(name))
            {
                var repair = json.TryGetProperty(property.Name, out _) ? RepairOfBoth : AdviseRename(inner, owner.PathOf(property.Name));
                throw new JsonException($"It has '{inner.Path}' in place of '{property.Name}', so queries would miss its value. {repair}");
            }

            ThrowForThird(value, inner);
        }
    }
}
