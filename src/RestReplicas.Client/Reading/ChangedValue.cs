using System.Reflection;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>A stored value that did not come back, so that writing the object again would replace it.</summary>
/// <param name="Path">The value's place in the document.</param>
/// <param name="IsDropped">Whether it is certainly lost. Otherwise the program may mean to recompute it.</param>
internal sealed record ChangedValue(string Path, ReadProperty Property, bool IsDropped)
{
    private const string Creatable =
        "Each type in it needs a constructor with [JsonConstructor] whose parameters are named after its properties, or a public one "
        + "without parameters. An interface or an abstract class needs [JsonDerivedType], and a list a type such as IReadOnlyList.";

    private const string Include =
        "Add [JsonInclude] to read it into the field with its name, unless it is a cached result or a list of events.";

    private const string AsView = "Write a view of a private list with [JsonInclude] and =>, and name the list after it.";
    private const string OwnContext = "With your own JSON context or resolver, it needs [JsonInclude] and an internal or public setter.";

    /// <summary>Why the serializer cannot create the value; null if it can.</summary>
    public Exception? Failure { get; init; }

    /// <param name="preserves">Whether <see cref="ReplicaStoreOptions.PreserveStoredValues"/> is set.</param>
    public string Advise(bool preserves) =>
        $"{Explain(preserves)} If the value need not be kept, add [JsonIgnore], or put \"{Property.FullName}\" into the option "
        + "DiscardedProperties.";

    /// <inheritdoc cref="Advise"/>
    public InvalidOperationException ToException(bool preserves) =>
        new($"Reading {(IsDropped ? "drops" : "changes")} '{Path}'. {Advise(preserves)}", Failure);

    private string Explain(bool preserves)
    {
        var name = Property.FullName;
        var unread = $"The serializer does not read {name}.";
        return Property switch
        {
            _ when Failure is not null => $"Reading {name} fails: {Failure.Message} {Creatable}",
            { Member.Property.IsExtensionData: true } => $"{unread} Give it a public setter.",
            _ when Stacks.HasStacks(Property.Member.Type) => $"The serializer reverses the stack in {name}. Store it as a list.",
            { IsRead: true } =>
                $"A constructor, a setter or an initializer changes {name}. Let it keep the stored value. To change old values on purpose, "
                + $"implement IJsonOnDeserialized. {AsView}",
            { HasOwnResolver: true } => $"{unread} {OwnContext}",
            { Declaration: PropertyInfo declared } when PrivateState.IsView(declared) => $"{unread} {AsView}",
            { IsIncluded: true, IsAutomatic: false } =>
                $"{unread} It needs a field with its name and its type, or a private setter. {Creatable}",
            { IsIncluded: true } or { Declaration: PropertyInfo { CanWrite: true } } => $"{unread} {Creatable}",
            { IsAutomatic: true } when preserves => $"{unread} {Creatable}",
            { IsAutomatic: true } => $"{unread} {Include} If it is computed from other properties, write it with => instead.",
            _ => $"{unread} {Include}",
        };
    }
}
