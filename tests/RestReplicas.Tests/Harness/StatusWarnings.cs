using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Harness;

internal static class StatusWarnings
{
    /// <summary>All warnings but the one that any node has while other programs keep the machine busy.</summary>
    public static List<string> WarningsExceptSlowness(this NodeStatus status) =>
        [.. status.Warnings.Where(warning => !warning.StartsWith("This machine is slow", StringComparison.Ordinal))];
}
