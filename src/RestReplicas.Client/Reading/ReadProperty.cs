using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>A property that the serializer writes, and how it is read.</summary>
internal sealed class ReadProperty
{
    public ReadProperty(JsonTypeInfo owner, JsonPropertyInfo property)
    {
        var numbers = property.NumberHandling ?? owner.NumberHandling ?? owner.Options.NumberHandling;
        Member = StoredMember.Of(property) with { NumberHandling = numbers };
        Declaration = PrivateState.DeclarationOf(property);
        Name = Declaration?.Name ?? property.Name;
        FullName = $"{(Declaration?.DeclaringType ?? owner.Type).Name.Split('`')[0]}.{Name}";
        IsRead = Properties.IsRead(owner, property, Declaration);
        MayHoldValue = IsRead || PrivateState.MayHoldValue(Declaration!);
        HasOwnResolver = owner.OriginatingResolver is not DefaultJsonTypeInfoResolver { Modifiers.Count: > 0 };
        IsAutomatic = Declaration is not PropertyInfo declared || PrivateState.IsAutomatic(declared);
        HasPublicSetter = Declaration is not PropertyInfo { SetMethod: null or { IsPublic: false } };
        IsIncluded = Declaration?.IsDefined(typeof(JsonIncludeAttribute)) == true;

        var isParameter = Declaration is not null && Properties.IsParameter(owner, Declaration);
        IsSet = property is { Set: not null, IsRequired: false } && !isParameter;
        var isPositional = HasPublicSetter && PrivateState.IsRecord(owner.Type);
        IsPopulated = Properties.IsPopulated(owner, property);
        IsPlain = IsAutomatic && IsRead && (!isParameter || isPositional) && !IsPopulated;
    }

    public StoredMember Member { get; }

    /// <summary>Null if it is not known. The property then counts as read.</summary>
    public MemberInfo? Declaration { get; }

    /// <summary>The name in C#.</summary>
    public string Name { get; }

    /// <summary>The name with that of the declaring type: <c>Order.Lines</c>.</summary>
    public string FullName { get; }

    /// <summary>Whether the serializer passes the stored value to the object.</summary>
    public bool IsRead { get; }

    /// <summary>False if the property is not read, and has no field that could hold its value.</summary>
    public bool MayHoldValue { get; }

    /// <summary>Whether the program asks for the stored value. A non-public getter needs the attribute just to be written.</summary>
    public bool IsWanted => IsIncluded && Declaration is PropertyInfo { GetMethod.IsPublic: true };

    public bool IsComputed => !MayHoldValue && !IsWanted;

    /// <summary>Whether the program's own context or resolver reads it, so that it lacks <see cref="PrivateSetters"/>.</summary>
    public bool HasOwnResolver { get; }

    /// <summary>Whether it is set after the object's creation, so that the object can exist without the stored value.</summary>
    public bool IsSet { get; }

    /// <summary>Whether a read can omit the stored value even without <see cref="ReplicaStoreOptions.PreserveStoredValues"/>.</summary>
    public bool MayBeLeftOut => IsSet && !HasPublicSetter;

    /// <summary>Whether the serializer fills the property's initial value, so that it need not create one.</summary>
    public bool IsPopulated { get; }

    public bool IsAutomatic { get; }

    public bool HasPublicSetter { get; }

    /// <summary>Whether it has <c>[JsonInclude]</c>.</summary>
    public bool IsIncluded { get; }

    /// <summary>Whether the stored value is simply assigned to it, as in a positional record.</summary>
    public bool IsPlain { get; }

    public bool IsIn(ISet<string> names) => names.Contains(Name) || names.Contains(FullName);
}
