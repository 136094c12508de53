using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Finds the fields that a selector needs. It reads the selector's source text, because an expression tree cannot have tuples,
/// <c>?.</c> or statements. Whatever it does not recognize gets whole documents.
/// </summary>
internal static partial class Selection
{
    /// <summary>The most paths that a node takes in <c>fields</c>.</summary>
    private const int MaxPaths = 32;

    private static readonly ConditionalWeakTable<JsonTypeInfo, ConcurrentDictionary<string, string[]>> Known = [];

    /// <summary>Returns the paths of the fields to transfer; none for whole documents.</summary>
    public static string[] PathsFor(string? selector, StoredMember document) =>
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

        var needed = contract.Properties.Where(property => used.Contains(property) || IsNeededToCreate(property, contract)).ToList();
        var paths = needed.SelectMany(SpellingsOf).Distinct().Select(document.PathOf).DefaultIfEmpty(".id").ToArray();
        return paths.Length <= MaxPaths && ReadAlike(contract, needed, used) ? paths : [];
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

    /// <summary>A hand-written constructor may use any of its parameters. A positional record has a generated <c>Deconstruct</c>.</summary>
    private static bool IsNeededToCreate(JsonPropertyInfo property, JsonTypeInfo contract) =>
        property.IsRequired
        || (property.AssociatedParameter is { IsMemberInitializer: false } && !Declarations.IsPositionalRecord(contract.Type));

    /// <summary>A document with another spelling must be read, or refused, as it is without a selector.</summary>
    private static string[] SpellingsOf(JsonPropertyInfo property)
    {
        var name = property.Name;
        return property.Options.PropertyNameCaseInsensitive
            ? [name, Properties.OtherNameOf(property) ?? name, name.ToUpperInvariant(), name.ToLowerInvariant()]
            : [name];
    }

    /// <summary>Tries samples, because the initializers of a record can check or use the parameters that are left out.</summary>
    private static bool ReadAlike(JsonTypeInfo contract, List<JsonPropertyInfo> needed, List<JsonPropertyInfo> used)
    {
        try
        {
            return SampleWriter.All.All(writer =>
            {
                var whole = JsonNode.Parse(writer.WriteObject(contract.Properties))!.AsObject();
                var part = new JsonObject(needed.Select(property => KeyValuePair.Create(property.Name, whole[property.Name]?.DeepClone())));
                return UsedValuesOf(whole).SequenceEqual(UsedValuesOf(part));
            });
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return false;
        }

        List<string> UsedValuesOf(JsonObject json)
        {
            var value = JsonSerializer.Deserialize(json.ToJsonString(), contract)!;
            return used.ConvertAll(property => StoredMember.Of(property).Write(property.Get!(value)));
        }
    }

    [GeneratedRegex(@"\A(static\s+)?(?<parameter>\w+)\s*=>(?<body>.*)\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex Lambda();

    /// <summary>Matches each word, and looks at the members that follow it.</summary>
    [GeneratedRegex(@"(?<name>\w+)(?=([!?]?\s*\.\s*(?<member>\w+))*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Chain();
}
