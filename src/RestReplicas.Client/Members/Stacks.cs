using System.Collections;
using System.Collections.Immutable;

namespace RestReplicas.Client.Members;

/// <summary>Recognizes stacks. The serializer writes their top first, but pushes it first when it reads, and so reverses them.</summary>
internal static class Stacks
{
    private static readonly Type[] Types =
        [typeof(Stack), typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    public static bool IsStack(Type? type) =>
        type is not null && (Types.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type) || IsStack(type.BaseType));

    /// <summary>Whether the type is a stack, or a collection of stacks.</summary>
    public static bool HasStacks(Type? type) =>
        type is not null && (IsStack(type) || (type.IsAssignableTo(typeof(IEnumerable)) && HasStacks(StoredMember.ItemTypeOf(type))));
}
