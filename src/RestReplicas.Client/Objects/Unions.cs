using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Objects;

/// <summary>The unions of C#. A union is stored as the value of its case, so only the form of that value tells the case.</summary>
internal static class Unions
{
    /// <summary>Makes a contract for writing throw for a value whose case the serializer would not find again.</summary>
    public static void AddCheck(JsonTypeInfo writing, JsonSerializerOptions reading)
    {
        var deconstruct = writing.UnionDeconstructor!;
        writing.UnionDeconstructor = union =>
        {
            var written = deconstruct(union);
            var contract = reading.GetTypeInfo(writing.Type);
            if (written.CaseType is { } type && CaseOf(JsonSerializer.SerializeToUtf8Bytes(union, contract), contract) != type)
            {
                throw WriteChecks.Refusal(
                    $"The serializer cannot tell the case {TypeNames.Of(type)} of {TypeNames.Of(writing.Type)} from its other cases. For "
                    + "objects with different properties, add [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))] to "
                    + "the union. For a string beside a number, add [JsonNumberHandling(JsonNumberHandling.Strict)] to the union. "
                    + "Or use a base type with [JsonDerivedType].");
            }

            return written;
        };
    }

    /// <summary>Returns the member with the contract of a stored value's case; null if the value cannot be read.</summary>
    public static StoredMember? CaseOf(JsonElement json, StoredMember union) =>
        CaseOf(JsonMarshal.GetRawUtf8Value(json), union.Contract!) is { } type ? As(union, type) : null;

    /// <summary>Resolves <c>pet.Value</c>, which is stored in the union's own place.</summary>
    public static StoredMember ValueOf(StoredMember union) => new(union.Options, typeof(object))
    {
        Names = union.Names,
        Parent = union,
        Contract = union.Contract,
        NumberHandling = union.NumberHandling,
        Getter = owner => union.Contract!.UnionDeconstructor!(owner).CaseValue,
    };

    /// <summary>Resolves <c>(Cat)pet.Value</c>. A comparison with a plain value tests its type anyway.</summary>
    public static StoredMember Cast(StoredMember value, Type type, Expression source)
    {
        var isCase = Test(value, type, source);
        var member = As(value, type);
        return member.Kind == JsonTypeInfoKind.Object ? member with { CastTest = isCase } : member;
    }

    /// <summary>Returns the condition that the stored value has a case.</summary>
    public static Condition Test(StoredMember value, Type type, Expression source)
    {
        var cases = value.Contract!.UnionCases.Select(each => As(value, each.CaseType)).ToList();
        var wanted = cases.Find(each => each.ValueType == type)
            ?? throw Unsupported.Because(source, $"{TypeNames.Of(type)} is no case of {TypeNames.Of(value.Contract.Type)}.");
        var json = JsonTypeOf(wanted) ?? throw Indistinct();
        var others = cases.Where(each => !ReferenceEquals(each, wanted) && (JsonTypeOf(each) ?? json) == json).ToList();
        var isOfType = value.Names is [] && json == "object" ? True : FieldTest.HasType(value.Path, json);

        // The cluster's test of a type also holds for an array with such an element.
        var mayBeArray = json != "array" && value.Names is not [] && cases.Exists(each => JsonTypeOf(each) == "array");
        return And(others.Select(DiffersFrom).Prepend(isOfType).Append(mayBeArray ? Not(FieldTest.HasType(value.Path, "array")) : True));

        Condition DiffersFrom(StoredMember other) => (HasFieldsOf(wanted, other), HasFieldsOf(other, wanted)) switch
        {
            _ when wanted.Kind != JsonTypeInfoKind.Object || other.Kind != JsonTypeInfoKind.Object => throw Indistinct(),
            ({ IsFalse: false } own, _) => own,
            (_, { IsFalse: false } foreign) => Not(foreign),
            _ => throw Indistinct(),
        };

        NotSupportedException Indistinct() =>
            Unsupported.InPredicate(source, $"It cannot tell {TypeNames.Of(type)} from the other cases by a JSON type or a field's name.");
    }

    /// <summary>Returns the condition that an object has a field of one case which the other lacks.</summary>
    private static Condition HasFieldsOf(StoredMember one, StoredMember other) =>
        Or(NamesOf(one).Except(NamesOf(other), StringComparer.OrdinalIgnoreCase).Select(name => FieldTest.Exists(one.PathOf(name))));

    private static IEnumerable<string> NamesOf(StoredMember member) =>
        (member.Contract?.Properties ?? []).Where(each => each is { Get: not null, IsExtensionData: false }).Select(each => each.Name);

    private static StoredMember As(StoredMember value, Type type) =>
        value with { Type = type, Contract = StoredMember.ContractOf(type, value.Options), Property = null };

    /// <summary>Returns null if the values may have any type.</summary>
    private static string? JsonTypeOf(StoredMember member) => member.Kind switch
    {
        JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => "object",
        JsonTypeInfoKind.Enumerable => "array",
        JsonTypeInfoKind.None when member.ValueType == typeof(bool) => "bool",
        JsonTypeInfoKind.None when member.IsPlainNumber => "number",
        JsonTypeInfoKind.None when member.ValueType.IsEnum => member.IsOrdered ? "number" : "string",
        JsonTypeInfoKind.None when !member.HasOwnConverter && member.IsOrdered => "string",
        _ => null,
    };

    private static Type? CaseOf(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.Deserialize(json, contract) is { } union ? contract.UnionDeconstructor!(union).CaseType : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
