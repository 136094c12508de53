using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Finds the fields that a selector does not need. It reads the selector's source text, because an expression tree cannot have tuples,
/// <c>?.</c> or statements. Whatever it does not recognize gets whole documents.
/// </summary>
internal static partial class Selection
{
    /// <summary>The most paths that a node takes in <c>omit</c>.</summary>
    private const int MaxPaths = 32;

    private static readonly ConditionalWeakTable<JsonTypeInfo, ConcurrentDictionary<string, string[]>> Known = [];

    /// <summary>Returns the paths to omit. Fields that the type lacks are kept, because they may be other spellings.</summary>
    public static string[] UnusedBy(string? selector, StoredMember document) =>
        selector is not null && document.Contract is { Kind: JsonTypeInfoKind.Object } contract
            ? Known.GetOrCreateValue(contract).GetOrAdd(selector, _ => Find(selector, document))
            : [];

    private static string[] Find(string selector, StoredMember document)
    {
        var contract = document.Contract!;
        if (!HasIndependentProperties(contract) || FindUsed(selector, contract) is not { } used)
        {
            return [];
        }

        // The initializer of a property may use any parameter, and decides if the document lacks the field.
        var canOmitParameters = Declarations.IsPositionalRecord(contract.Type) && used.TrueForAll(IsParameter);
        var unused = contract.Properties.Except(used)
            .Where(property => property is { IsRequired: false, IsExtensionData: false } && (canOmitParameters || !IsParameter(property)))
            .OrderBy(property => property.PropertyType.IsValueType) // the others can be large
            .Take(MaxPaths)
            .ToList();
        return ReadAlike(contract, unused, used) ? [.. unused.Select(property => document.PathOf(property.Name))] : [];
    }

    /// <summary>Returns null unless the selector names only automatic properties of the value, and properties of the document.</summary>
    private static List<JsonPropertyInfo>? FindUsed(string selector, JsonTypeInfo contract)
    {
        var lambda = Lambda().Match(selector);
        var used = new List<JsonPropertyInfo>();
        var parameter = lambda.Groups["parameter"].Value;
        foreach (var use in Chain().Matches(lambda.Groups["body"].Value).Where(use => use.Groups["name"].Value == parameter))
        {
            var members = use.Groups["member"].Captures.Select(member => member.Value).ToList();
            if (members is ["Value", var name, ..] && FindAutomatic(contract, name) is { } property)
            {
                used.Add(property);
            }
            else if (members is not ["Id" or "Version" or "UpdatedAt" or "UpdatedBy" or "ExpiresAt", ..])
            {
                return null;
            }
        }

        return lambda.Success ? used : null;
    }

    private static JsonPropertyInfo? FindAutomatic(JsonTypeInfo contract, string name) => contract.Properties.FirstOrDefault(property =>
        Properties.IsRead(contract, property)
        && Declarations.Of(property) is { } declared
        && declared.Name == name
        && (declared is not PropertyInfo getter || Declarations.IsAutomatic(getter)));

    /// <summary>Whether no setter or callback of the program can make one property of another.</summary>
    private static bool HasIndependentProperties(JsonTypeInfo contract) =>
        contract is { PolymorphismOptions: null, OnDeserialized: null, Options.ReferenceHandler: null }
        && Subtypes.OfCollection(contract) is null
        && contract.Properties.All(property =>
            Declarations.Of(property) is FieldInfo or PropertyInfo { SetMethod: null }
            || (Declarations.Of(property) is PropertyInfo { SetMethod: { } setter } && Declarations.IsGenerated(setter)));

    private static bool IsParameter(JsonPropertyInfo property) => property.AssociatedParameter is { IsMemberInitializer: false };

    /// <summary>Tries samples, because no declaration shows that a record has replaced the property of a parameter.</summary>
    private static bool ReadAlike(JsonTypeInfo contract, List<JsonPropertyInfo> unused, List<JsonPropertyInfo> used)
    {
        try
        {
            var samples = SampleWriter.All.Select(writer => JsonNode.Parse(writer.WriteObject(contract.Properties))!.AsObject());
            return samples.All(whole => IsAlike(whole) && used.TrueForAll(property => IsAlikeIfLacking(whole, property)));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return false;
        }

        bool IsAlikeIfLacking(JsonObject whole, JsonPropertyInfo property) => property.IsRequired || IsAlike(Without(whole, [property]));

        bool IsAlike(JsonObject whole) => UsedValuesOf(whole).SequenceEqual(UsedValuesOf(Without(whole, unused)));

        List<string> UsedValuesOf(JsonObject json)
        {
            var value = JsonSerializer.Deserialize(json.ToJsonString(), contract)!;
            return used.ConvertAll(property => StoredMember.Of(property).Write(property.Get!(value)));
        }
    }

    private static JsonObject Without(JsonObject whole, List<JsonPropertyInfo> properties)
    {
        var part = whole.DeepClone().AsObject();
        properties.ForEach(property => part.Remove(property.Name));
        return part;
    }

    [GeneratedRegex(@"\A(static\s+)?(?<parameter>\w+)\s*=>(?<body>.*)\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex Lambda();

    /// <summary>Matches each word, and looks at the members that follow it.</summary>
    [GeneratedRegex(@"(?<name>\w+)(?=([!?]?\s*\.\s*(?<member>\w+))*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Chain();
}
