using RestReplicas.Api.Cluster;
using RestReplicas.Common;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>Waits until a node has caught up, for as long as it makes progress. Shows that progress, or why there is none.</summary>
internal static class CatchUpWait
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(30);

    /// <returns>The remaining obstacle; null if the node is ready, or if the node or the leader is gone.</returns>
    public static Task<string?> Until(ClusterApi api, string name, CancellationToken stop)
    {
        var progress = "";
        return Waiting.WhileAdvancing(Attempt, () => progress, StallLimit, stop);

        async Task<string?> Attempt()
        {
            var state = await api.Read(stop);
            progress = $"{state.Find(name)?.Applied} {SnapshotsOf(state)}";
            return Describe(state, name);
        }
    }

    internal static string? Describe(ClusterBody state, string name)
    {
        if (state.Leader is not { } leader || state.Find(name) is not { Reachable: true, IsReady: false } node)
        {
            return null;
        }

        var ofLeader = state.Find(leader)?.LastError is { } error ? $"The leader's last error: {error}" : "";
        var detail = SnapshotsOf(state) is { Length: > 0 } snapshots ? snapshots : $"{node.LastError} {ofLeader}".Trim();
        return $"{name} is catching up, and lacks {node.LagEntries} entries. {detail}".TrimEnd();
    }

    private static string SnapshotsOf(ClusterBody state) => string.Join(' ', state.DescribeCopies(CopyPurposes.Snapshot));
}
