using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Objects;

/// <summary>
/// Applies the rule for objects to a program's contracts, once for each type. An object's state is its public properties and public
/// fields. Whatever holds a value is written and read back, and a getter that holds none is computed. Otherwise the write throws.
/// </summary>
internal sealed class StateResolver : IJsonTypeInfoResolver
{
    private readonly ConcurrentDictionary<JsonPropertyInfo, string> _skipped = [];

    /// <param name="source">The program's options, which become read-only.</param>
    public StateResolver(JsonSerializerOptions source, ReplicaStoreOptions store)
    {
        source.MakeReadOnly();
        Source = source;
        Discarded = new HashSet<string>(store.DiscardedProperties);
        RefusesWrites = store.PreserveStoredValues;
        RefusesReads = store.PreserveStoredValues || store.ThrowOnDroppedValues;

        // A merge patch, or another program, may put a discriminator after other fields.
        Reading = new(source) { TypeInfoResolver = this, AllowOutOfOrderMetadataProperties = true };
        Writing = new(source) { TypeInfoResolver = new WriteResolver(this), IncludeFields = source.IncludeFields || RefusesWrites };
        Reading.MakeReadOnly();
        Writing.MakeReadOnly();
    }

    public JsonSerializerOptions Source { get; }

    /// <summary>The options for reads, queries and schemas, and for the values that are never read back.</summary>
    public JsonSerializerOptions Reading { get; }

    /// <summary>The options for the values that are stored. They throw for a value that would not come back.</summary>
    public JsonSerializerOptions Writing { get; }

    public IReadOnlySet<string> Discarded { get; }

    public bool RefusesWrites { get; }

    public bool RefusesReads { get; }

    /// <summary>Returns null for the options of the client's own documents.</summary>
    public static StateResolver? Of(JsonSerializerOptions options) => options.TypeInfoResolver as StateResolver;

    /// <summary>Returns why reads skip a property that holds a value; null if they do not.</summary>
    public string? FindSkipReason(JsonPropertyInfo property) => _skipped.GetValueOrDefault(property);

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options) => Resolve(type, options, PrepareReads);

    /// <summary>Whether the type's contract only passes a value on, as that of a nullable struct or of an F# option does.</summary>
    private static bool IsWrapper(Type type) =>
        Nullable.GetUnderlyingType(type) is not null
        || type is { Namespace: "Microsoft.FSharp.Core", Name: "FSharpOption`1" or "FSharpValueOption`1" };

    private JsonTypeInfo? Resolve(Type type, JsonSerializerOptions options, Action<JsonTypeInfo, TypeState, bool> prepare)
    {
        if (Source.TypeInfoResolver!.GetTypeInfo(type, options) is not { } original)
        {
            return null;
        }

        var contract = CollectionContracts.Replace(original) ?? original;

        if (contract.Kind is not (JsonTypeInfoKind.None or JsonTypeInfoKind.Union) && !IsWrapper(type))
        {
            prepare(contract, new TypeState(contract, this), contract != original);
        }

        return contract;
    }

    private void PrepareReads(JsonTypeInfo contract, TypeState state, bool isReplaced)
    {
        if (RefusesReads && !isReplaced && CollectionContracts.FindStackFault(contract.Type) is { } reversal)
        {
            contract.OnDeserialized = _ => throw new InvalidOperationException(reversal);
        }

        foreach (var each in state.Properties)
        {
            var property = each.Property;
            property.Set = each.Setter ?? property.Set;
            var fault = each.Fault ?? (RefusesReads || each.Role != PropertyRole.Read ? null : FindCreationFault(each));
            if (fault is not null && RefusesReads)
            {
                property.Set = (_, _) => throw new InvalidOperationException(fault);
            }
            else if (fault is not null)
            {
                _skipped[property] = fault;
                LeaveUnread(property);
            }
            else if (each.Role == PropertyRole.Discarded)
            {
                LeaveUnread(property);
            }
        }
    }

    private string? FindCreationFault(PropertyState state) =>
        state is { IsPopulated: false, Property.CustomConverter: null } ? Creation.FindFault(state.Property.PropertyType, Source) : null;

    private void LeaveUnread(JsonPropertyInfo property)
    {
        property.Set = null;
        property.IsRequired = false;
        property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        if (property.AssociatedParameter is not null)
        {
            UnreadConverter.Attach(property, Reading);
        }
    }

    private sealed class WriteResolver(StateResolver rules) : IJsonTypeInfoResolver
    {
        public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
        {
            var contract = rules.Resolve(type, options, (each, state, isReplaced) => new WriteChecks(each, rules).Add(state, isReplaced));
            if (contract is { Kind: JsonTypeInfoKind.Union } && !IsWrapper(type) && rules.RefusesWrites)
            {
                Unions.AddCheck(contract, rules.Reading);
            }

            return contract;
        }
    }
}
