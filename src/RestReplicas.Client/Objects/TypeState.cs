using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Objects;

/// <summary>Decides by declarations whether each property of a type holds a value, and how that value is read back.</summary>
internal sealed class TypeState
{
    private const string NeedsSetter =
        "cannot be assigned with a generated JSON context. Give it a constructor parameter, or [JsonInclude] and an internal setter.";

    private const string MayBeView =
        "may be a view of another collection, which reading would not fill. Write a view with =>, as in Lines => _lines.AsReadOnly().";

    private const string NeedsMark =
        "has a hand-written getter, and a native program cannot see its fields. If it is computed, add "
        + "[JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]. If it holds a value, give it a constructor parameter or a setter.";

    private readonly JsonTypeInfo _contract;
    private readonly StateResolver _rules;

    /// <summary>The private fields that may hold a value which no property stores.</summary>
    private readonly List<FieldInfo> _unstored;

    public TypeState(JsonTypeInfo contract, StateResolver rules)
    {
        _contract = contract;
        _rules = rules;
        var all = contract.Properties.Select(property => PropertyState.Of(property) with { Owner = contract.Type }).ToList();
        Hidden = contract.Kind == JsonTypeInfoKind.Object ? FindHidden(all) : [];
        var storedOrMarked = all.Where(state => state.Property.Get is not null || state.IgnoreCondition is not null);
        _unstored = FindUnstored([.. storedOrMarked.Select(state => state.Declaration).OfType<MemberInfo>(), .. Hidden]);
        Properties = all.ConvertAll(state => CheckView(DecideByDeclaration(state) ?? DecideGetter(state)));
    }

    public IReadOnlyList<PropertyState> Properties { get; }

    /// <summary>The public properties and fields of base types that the serializer leaves out, because others hide them.</summary>
    public IReadOnlyList<MemberInfo> Hidden { get; }

    /// <summary>Whether the type has state, but no property that holds it. Those of a string builder hold only its sizes.</summary>
    public bool HasOnlyPrivateState =>
        _contract.Kind == JsonTypeInfoKind.Object
        && (!Properties.Any(state => state.Role == PropertyRole.Read) || _contract.Type == typeof(StringBuilder))
        && (_unstored is not [] || (!Declarations.AreFieldsVisible && _contract.Type.IsValueType && Properties.Count > 0));

    private bool CanAssign => FieldSetters.AreAvailableFor(_contract);

    private static bool IsIncluded(PropertyState state) => state.Declaration!.IsDefined(typeof(JsonIncludeAttribute));

    private static FieldInfo? FieldOf(MemberInfo member) => member as FieldInfo ?? Declarations.FieldOf((PropertyInfo)member);

    private static bool HoldsNoState(FieldInfo field) =>
        field.FieldType == typeof(Lock) || field.FieldType.IsAssignableTo(typeof(Delegate)) || Declarations.IsIgnored(field);

    /// <summary>Whether a hand-written getter is read into the field that is named after it.</summary>
    private static bool IsReadInto(FieldInfo field, PropertyInfo property, bool isIncluded)
    {
        if (isIncluded || (Declarations.IsCollection(field.FieldType) && Declarations.IsCollection(property.PropertyType)))
        {
            return FieldSetters.Accepts(field.FieldType, property.PropertyType);
        }

        var annotations = new NullabilityInfoContext();
        NullabilityState[] states = [annotations.Create(field).ReadState, annotations.Create(property).ReadState];
        var isAsNullable = states[0] == states[1] || states.Contains(NullabilityState.Unknown) || Declarations.IsGenerated(field);
        return field.FieldType == property.PropertyType && isAsNullable;
    }

    private List<MemberInfo> FindHidden(List<PropertyState> all)
    {
        var properties = Declarations.PropertiesOf(_contract.Type).Where(property => property.GetMethod is { IsPublic: true });
        var members = properties.Concat<MemberInfo>(Declarations.FieldsOf(_contract.Type).Where(field => field.IsPublic));
        return [.. members.Where(member => !Declarations.IsIgnored(member) && FieldOf(member) is not null && IsHidden(member))];

        bool IsHidden(MemberInfo member) =>
            all.Select(state => state.Declaration).Where(other => other?.Name == member.Name).ToList() is [_, ..] namesakes
            && !namesakes.Exists(other => Members.Properties.IdentityOf(other!) == Members.Properties.IdentityOf(member));
    }

    /// <param name="members">The properties and fields whose values are stored, or left out on purpose.</param>
    private List<FieldInfo> FindUnstored(List<MemberInfo> members)
    {
        // An override's base has a field, too.
        var properties = Declarations.PropertiesOf(_contract.Type).Where(property =>
            Declarations.IsIgnored(property) || members.Exists(member => member.Name == property.Name));
        var named = members.Concat(properties).Select(FieldOf).OfType<FieldInfo>().ToList();
        var fields = Declarations.FieldsOf(_contract.Type).Where(field => !field.IsPublic && !HoldsNoState(field));
        return [.. fields.Where(field => !named.Exists(field.HasSameMetadataDefinitionAs))];
    }

    /// <summary>Returns null for a getter without a setter, which may have a field.</summary>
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
            PropertyInfo getter when property.IsExtensionData && Declarations.IsAutomatic(getter) && !CanAssign =>
                state with { Role = PropertyRole.Read, Setter = (_, _) => throw new JsonException($"{state.FullName} is null.") },
            FieldInfo field => Assign(state, field.SetValue),
            PropertyInfo { SetMethod: { } setter } =>
                Assign(state, (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null)),
            PropertyInfo getter when Declarations.IsAutomatic(getter) && !CanAssign => state.Refuse(NeedsSetter),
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

    private PropertyState DecideGetter(PropertyState state)
    {
        if (!Declarations.AreFieldsVisible)
        {
            return state.Refuse(NeedsMark);
        }

        var property = (PropertyInfo)state.Declaration!;
        var isAutomatic = Declarations.IsAutomatic(property);
        var field = Declarations.FieldOf(property) is { } named && !HoldsNoState(named) ? named : null;
        if (isAutomatic && Declarations.BackingFieldOf(property) is { } backing)
        {
            return Assign(state, FieldSetters.Of(backing, property.PropertyType));
        }

        if (field is not null && IsReadInto(field, property, IsIncluded(state)))
        {
            return Assign(state with { ShownField = field }, FieldSetters.Of(field, property.PropertyType));
        }

        if (_unstored is not [var unstored, ..])
        {
            return state with { Role = PropertyRole.Computed, MayHoldValue = field is not null };
        }

        var name = Declarations.SourceNameOf(unstored);
        var mark = unstored.Name.EndsWith(">P", StringComparison.Ordinal) ? $"copy '{name}' to a field with" : $"mark '{name}' with";
        return state.Refuse(
            $"may depend on the private '{name}', which is not stored. If '{name}' need not come back, {mark} [JsonIgnore]. "
            + "Otherwise name that field after its public property, or give this property a private setter that restores it.");
    }

    /// <summary>Assigning a view would detach it from the collection that the type changes.</summary>
    private PropertyState CheckView(PropertyState state)
    {
        if (state is not { Setter: not null, Declaration: PropertyInfo { CanWrite: false } property }
            || !Declarations.IsCollection(property.PropertyType)
            || Declarations.FieldOf(property) is not { } field
            || FieldSetters.IsMutableCollection(field.FieldType))
        {
            return state;
        }

        var items = StoredMember.ItemTypeOf(property.PropertyType);
        var mayShowOther = _unstored.Exists(other =>
            Declarations.IsCollection(other.FieldType) && StoredMember.ItemTypeOf(other.FieldType) == items);
        return mayShowOther ? state.Refuse(MayBeView) : state;
    }
}
