using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Objects;

/// <summary>
/// Makes a contract throw when it meets a value that would not come back. The checks run only for values that are really written, so a
/// property that is null, or an empty list, may have any type.
/// </summary>
internal sealed class WriteChecks(JsonTypeInfo contract, StateResolver rules)
{
    /// <summary>The result for each type that the values have had; null if they come back.</summary>
    private readonly ConcurrentDictionary<Type, string?> _faults = [];

    public static NotSupportedException Refusal(string fault) =>
        new($"Nothing was written, because a value would not come back as it is. {fault}");

    /// <param name="isReplaced">Whether the contract is one of <see cref="CollectionContracts"/>.</param>
    public void Add(TypeState state, bool isReplaced)
    {
        foreach (var each in state.Properties)
        {
            if (each.Role == PropertyRole.Read)
            {
                KeepDefault(each);
            }

            if (rules.RefusesWrites && NeedsNoCreation(each))
            {
                UnreadConverter.Attach(each.Property, rules.Reading);
            }
        }

        if (rules.RefusesWrites)
        {
            RequireDiscriminators();
            AddCallback(() => FindOwnFault(state, isReplaced), new ValueChecks(contract.Type, state, rules.Reading));
        }
    }

    private void AddCallback(Func<string?> findOwnFault, ValueChecks values)
    {
        var ownFault = new Lazy<string?>(findOwnFault);
        var callback = contract.OnSerializing;
        contract.OnSerializing = value =>
        {
            var actual = value.GetType();
            if (((actual == contract.Type ? null : _faults.GetOrAdd(actual, FindDerivedFault)) ?? ownFault.Value) is { } fault)
            {
                throw Refusal(fault);
            }

            callback?.Invoke(value);
            if (values.FindFault(value) is { } ofValue)
            {
                throw Refusal(ofValue);
            }
        };
    }

    private string? FindOwnFault(TypeState state, bool isReplaced)
    {
        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            var ofStack = isReplaced ? null : CollectionContracts.FindStackFault(contract.Type);
            return ofStack ?? CollectionContracts.FindStateFault(contract.Type) ?? FindCreationFault();
        }

        var ofProperty = state.Properties.Select(each => each.Fault).FirstOrDefault(fault => fault is not null);
        return ofProperty ?? (state.HasOnlyPrivateState ? DescribePrivateState() : FindCreationFault());
    }

    private string? FindCreationFault() => Creation.FindFault(rules.Reading.GetTypeInfo(contract.Type));

    private string DescribePrivateState() => TypeNames.IsOfDotNet(contract.Type)
        ? TypeNames.AdviseConverter(contract.Type)
        : $"The state of {TypeNames.Of(contract.Type)} is private. Give that state public properties, or add a JsonConverter for the type.";

    private string? FindDerivedFault(Type actual)
    {
        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            return CollectionContracts.FindStateFault(actual);
        }

        var name = TypeNames.Of(actual);
        var declared = TypeNames.Of(contract.Type);
        return actual switch
        {
            { Assembly.IsDynamic: true } when actual.BaseType == contract.Type => null, // a proxy, as for lazy loading
            _ when TypeNames.IsOfDotNet(contract.Type) => TypeNames.AdviseConverter(contract.Type),
            _ => $"{name} would be stored as {declared}. Add [JsonDerivedType(typeof({name}), \"{name}\")] to {declared}. "
                + "If the value need not be kept, add [JsonIgnore] to the property that has it.",
        };
    }

    /// <summary>Sends the derived types that could not be recognized again to this contract's callback.</summary>
    private void RequireDiscriminators()
    {
        if (contract.PolymorphismOptions is not { } polymorphism)
        {
            return;
        }

        var nameless = polymorphism.DerivedTypes.Where(each => each.TypeDiscriminator is null && each.DerivedType != contract.Type);
        nameless.ToList().ForEach(each => polymorphism.DerivedTypes.Remove(each));
        polymorphism.UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType;
        contract.PolymorphismOptions = polymorphism.DerivedTypes.Count == 0 ? null : polymorphism;
    }

    /// <summary>Whether reading never creates the property's value, and the checks could refuse that value or one inside it.</summary>
    private bool NeedsNoCreation(PropertyState state)
    {
        var type = state.Property.PropertyType;
        var isUnread = state.Role is PropertyRole.Computed or PropertyRole.Discarded
            || (state.IsPopulated && StoredMember.ContractOf(type, rules.Reading) is { } own && Creation.FindFault(own) is not null);
        return isUnread
            && state.Property is { CustomConverter: null, IsExtensionData: false }
            && (type == typeof(object) || StoredMember.ContractOf(type, rules.Reading) is { Kind: not JsonTypeInfoKind.None });
    }

    /// <summary>Writes a null, 0 or false that the options leave out, unless the missing field reads as that value again.</summary>
    private void KeepDefault(PropertyState state)
    {
        var property = state.Property;
        var condition = state.IgnoreCondition ?? contract.Options.DefaultIgnoreCondition;
        if (condition is not (JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault) || property.IsExtensionData)
        {
            return;
        }

        var omitted = condition == JsonIgnoreCondition.WhenWritingNull ? null : Evaluator.DefaultOf(property.PropertyType);
        var comesBack = new Lazy<bool>(() => Samples.IsInitially(omitted, rules.Reading.GetTypeInfo(contract.Type), property.Name));
        var isWritten = property.ShouldSerialize;
        property.ShouldSerialize = (owner, value) => Equals(value, omitted) ? !comesBack.Value : isWritten?.Invoke(owner, value) ?? true;
    }
}
