namespace RestReplicas.Harness.Clusters;

internal static class MessageExtensions
{
    /// <summary>Whether the message has all of these facts, such as settings, numbers and commands. The words around them are free.</summary>
    public static bool ContainsAll(this string? message, params string[] facts) =>
        message is not null && facts.All(fact => message.Contains(fact, StringComparison.Ordinal));
}
