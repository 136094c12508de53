namespace RestReplicas.Findings;

/// <summary>
/// The finding of a node whose secret is refused. It advises no recovery, and does not say that writes have stopped: those nodes run, and
/// may have a leader and newer data.
/// </summary>
internal static class RefusedSecret
{
    public const string Advice = "Give all nodes the same Cluster:Secret or Cluster:SecretFile. No data is lost.";

    public static string Cause(IEnumerable<string> refusing) =>
        $"its Cluster:Secret is refused by {string.Join(", ", refusing.Order(StringComparer.Ordinal))}.";

    public static Diagnostic WithoutLeader(IEnumerable<string> refusing) =>
        new($"This node has no leader, because {Cause(refusing)}", Advice);
}
