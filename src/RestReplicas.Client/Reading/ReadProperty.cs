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
        Declaration = PrivateState.DeclarationOf(owner, property);
        Name = Declaration?.Name ?? property.Name;
        FullName = $"{(Declaration?.DeclaringType ?? owner.Type).Name.Split('`')[0]}.{Name}";
        IsRead = Properties.IsRead(owner, property, Declaration);
        IsComputed = !IsRead && !PrivateState.MayHoldValue(Declaration!);
        IsAutomatic = Declaration is not PropertyInfo declared || PrivateState.IsAutomatic(declared);
        HasPublicSetter = Declaration is not PropertyInfo { SetMethod: null or { IsPublic: false } };
        IsIncluded = Declaration?.IsDefined(typeof(JsonIncludeAttribute)) == true;

        var isParameter = Declaration is not null && Properties.IsParameter(owner, Declaration);
        IsSet = property is { Set: not null, IsRequired: false } && !isParameter;
        IsPlain = IsAutomatic && IsRead && (HasPublicSetter || !isParameter) && !Properties.IsPopulated(owner, property);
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

    /// <summary>Whether the property is not read, and has no field that could hold its value.</summary>
    public bool IsComputed { get; }

    /// <summary>Whether it is set after the object's creation, so that the object can exist without the stored value.</summary>
    public bool IsSet { get; }

    public bool IsAutomatic { get; }

    public bool HasPublicSetter { get; }

    /// <summary>Whether it has <c>[JsonInclude]</c>.</summary>
    public bool IsIncluded { get; }

    /// <summary>Whether the stored value is simply assigned to it, as in a positional record.</summary>
    public bool IsPlain { get; }

    public bool IsIn(ISet<string> names) => names.Contains(Name) || names.Contains(FullName);
}
