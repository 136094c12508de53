using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Objects;

/// <summary>Decides for each property of a type whether it holds a value, and how that value is read back.</summary>
internal sealed class TypeState
{
    private const string NeedsSetter =
        "cannot be assigned with a generated JSON context. Give it a constructor parameter, or [JsonInclude] and an internal setter.";

    private const string MayBeView =
        "may be a view of another collection, which reading would not fill. Write a view with =>, as in Lines => _lines.AsReadOnly().";

    private readonly JsonTypeInfo _contract;
    private readonly StateResolver _rules;
    private readonly FieldUse _fields;

    /// <summary>The fields that a property shows as they are. Another property that shows one is computed.</summary>
    private readonly HashSet<FieldInfo> _shown = [];

    /// <summary>The fields that reading restores, or that the program leaves out on purpose.</summary>
    private readonly HashSet<FieldInfo> _accounted = [];

    private readonly List<MethodInfo> _readGetters = [];

    public TypeState(JsonTypeInfo contract, StateResolver rules)
    {
        _contract = contract;
        _rules = rules;
        _fields = new(contract.Type);
        var all = contract.Properties.Select(PropertyState.Of).ToList();
        var decided = all.ToDictionary(state => state.Property, DecideByDeclaration);
        var getters = all.Where(state => decided[state.Property] is null).OrderByDescending(IsFirstChoice).ToList();
        foreach (var state in decided.Values.OfType<PropertyState>())
        {
            Account(state);
        }

        // Find all holders of fields first, because any other getter may be computed from them.
        getters.ForEach(state => decided[state.Property] = DecideAsHolder(state));
        Properties = all.ConvertAll(state => CheckView(decided[state.Property] ?? DecideAsComputed(state)));
    }

    public IReadOnlyList<PropertyState> Properties { get; }

    /// <summary>Whether the type has state, but no property that holds it. Those of a string builder hold only its sizes.</summary>
    public bool HasOnlyPrivateState =>
        _contract.Kind == JsonTypeInfoKind.Object
        && (!Properties.Any(state => state.Role == PropertyRole.Read) || _contract.Type == typeof(StringBuilder))
        && (_fields.All.Any(IsUnaccounted) || (!Instruction.AreAvailable && _contract.Type.IsValueType && Properties.Count > 0));

    private bool CanAssign => FieldSetters.AreAvailableFor(_contract);

    private static bool IsIncluded(PropertyState state) => state.Declaration!.IsDefined(typeof(JsonIncludeAttribute));

    private bool IsUnaccounted(FieldInfo field) => !_accounted.Contains(field) && _fields.MayHoldState(field, getter: null);

    private bool IsFirstChoice(PropertyState state) =>
        IsIncluded(state) || (ShownBy(state) is { } field && Declarations.IsNamedAfter(field, state.Declaration!));

    /// <summary>Returns null for a getter whose code must decide.</summary>
    private PropertyState? DecideByDeclaration(PropertyState state)
    {
        var (property, declared) = state;
        if (!IsWritten(state))
        {
            return state with { Role = PropertyRole.Ignored };
        }

        if (IsDiscarded(state))
        {
            return state with { Role = PropertyRole.Discarded };
        }

        if (declared is FieldInfo && !_rules.Source.IncludeFields && !IsIncluded(state))
        {
            return state.Refuse("is a public field, which the JSON options leave out. Set IncludeFields = true in them.");
        }

        var isPopulated = Populates(property);
        if (property.Set is not null || property.AssociatedParameter is not null || declared is null || isPopulated)
        {
            return state with { Role = PropertyRole.Read, IsPopulated = isPopulated };
        }

        return declared switch
        {
            // The serializer adds the entries to the getter's dictionary, but only if there is a setter.
            PropertyInfo { GetMethod: { } getter } when property.IsExtensionData && Declarations.IsGenerated(getter) && !CanAssign =>
                state with { Role = PropertyRole.Read, Setter = (_, _) => throw new JsonException($"{state.FullName} is null.") },
            FieldInfo field => Assign(state, field.SetValue),
            PropertyInfo { SetMethod: { } setter } =>
                Assign(state, (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null)),
            PropertyInfo { GetMethod: { } getter } when Declarations.IsGenerated(getter) && !CanAssign => state.Refuse(NeedsSetter),
            _ => null,
        };
    }

    private bool IsWritten(PropertyState state)
    {
        var options = _contract.Options;
        var ignoresReadOnly = state.Declaration is FieldInfo ? options.IgnoreReadOnlyFields : options.IgnoreReadOnlyProperties;
        var isLeftOut = ignoresReadOnly && state.Property is { Set: null, ShouldSerialize: null, PropertyType: var type }
            && !Declarations.IsCollection(type);
        return state.Property.Get is not null && !isLeftOut && state.IgnoreCondition != JsonIgnoreCondition.WhenWriting;
    }

    private bool IsDiscarded(PropertyState state) =>
        _rules.Discarded.Contains(state.FullName)
        || _rules.Discarded.Contains(state.Declaration?.Name ?? state.Property.Name)
        || state.IgnoreCondition == JsonIgnoreCondition.WhenReading;

    /// <summary>Stops populating a collection that has initial elements, because each read would add them once more.</summary>
    private bool Populates(JsonPropertyInfo property)
    {
        if (!Members.Properties.IsPopulated(_contract, property, _rules.Source))
        {
            return false;
        }

        var fresh = Declarations.IsCollection(property.PropertyType) ? _contract.CreateObject?.Invoke() : null;
        if (fresh is not null && StoredMember.ElementsOf(property.Get!(fresh)).Any())
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
            return false;
        }

        return true;
    }

    private PropertyState Assign(PropertyState state, Action<object, object?> setter) =>
        CanAssign ? state with { Role = PropertyRole.Read, Setter = setter } : state.Refuse(NeedsSetter);

    private FieldInfo? ShownBy(PropertyState state) => state.Declaration switch
    {
        FieldInfo field => _fields.All.FirstOrDefault(field.HasSameMetadataDefinitionAs),
        PropertyInfo { GetMethod: not null } property => _fields.ShownBy(property),
        _ => null,
    };

    private void Account(PropertyState state)
    {
        if (ShownBy(state) is { } field)
        {
            _accounted.Add(field);
            if (state.Role != PropertyRole.Ignored || Declarations.IsGenerated(field) || field.IsPublic)
            {
                _shown.Add(field);
            }
        }

        if (state is { Role: PropertyRole.Read, Declaration: PropertyInfo { GetMethod: { } getter } property })
        {
            // A setter that changes a part of a field, such as one flag, does not restore the other parts.
            _accounted.UnionWith(_fields.UsedBy(property).Where(field => !_fields.IsChangedInPartBy(property, field)));
            _readGetters.Add(getter);
        }
    }

    /// <summary>Returns null unless the getter has a field of its own, into which its value can be read.</summary>
    private PropertyState? DecideAsHolder(PropertyState state)
    {
        var property = (PropertyInfo)state.Declaration!;
        var named = IsIncluded(state) ? _fields.UsedBy(property).FirstOrDefault(field => Declarations.IsNamedAfter(field, property)) : null;
        if ((ShownBy(state) ?? named) is not { } field
            || !FieldSetters.Accepts(field.FieldType, property.PropertyType)
            || !_shown.Add(field))
        {
            return null;
        }

        _accounted.Add(field);
        return Assign(state, FieldSetters.Of(field, property.PropertyType));
    }

    private PropertyState DecideAsComputed(PropertyState state)
    {
        var property = (PropertyInfo)state.Declaration!;
        if (!Instruction.AreAvailable && (Declarations.IsCollection(property.PropertyType) || IsIncluded(state)))
        {
            return state.Refuse(NeedsSetter);
        }

        var used = _fields.UsedBy(property, without: _readGetters);
        var hidden = used.FirstOrDefault(field => !_accounted.Contains(field) && _fields.MayHoldState(field, property));
        return hidden is null
            ? state with { Role = PropertyRole.Computed }
            : state.Refuse(
                $"depends on the private '{hidden.Name.Split(['<', '>'], StringSplitOptions.RemoveEmptyEntries)[0]}', which is not stored. "
                + "Give that value a public property, or give this property a private setter that restores it.");
    }

    /// <summary>Assigning a view would detach it from the collection that the type changes.</summary>
    private PropertyState CheckView(PropertyState state)
    {
        if (state is not { Setter: not null, Declaration: PropertyInfo { CanWrite: false } property }
            || !Declarations.IsCollection(property.PropertyType)
            || ShownBy(state) is not { } field)
        {
            return state;
        }

        var items = StoredMember.ItemTypeOf(property.PropertyType);
        var mayShowOther = _fields.All.Any(other =>
            !_accounted.Contains(other) && Declarations.IsCollection(other.FieldType) && StoredMember.ItemTypeOf(other.FieldType) == items);
        var isView = _fields.IsMadeOfCollection(field) || (mayShowOther && !FieldSetters.IsMutableCollection(field.FieldType));
        return isView ? state.Refuse(MayBeView) : state;
    }
}
