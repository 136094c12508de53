namespace RestReplicas.Client.Objects;

/// <summary>Names types in messages.</summary>
internal static class TypeNames
{
    /// <summary>Returns the name without the number of type parameters.</summary>
    public static string Of(Type type) => type.Name.Split('`')[0];

    /// <summary>Whether the program cannot change the type.</summary>
    public static bool IsOfDotNet(Type type) => type.Namespace?.Split('.') is ["System", ..] or ["Microsoft", "FSharp", ..];

    public static string AdviseConverter(Type type) =>
        $"The serializer cannot read {Of(type)} back. Use another type, such as a string or a list, or add a JsonConverter for it.";
}
