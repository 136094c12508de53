using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// Finds files of this cluster's id that belong to another history: the disks were put back to an earlier state, or a copy of them has run.
/// A <see cref="ForkRecord"/> then tells all nodes and every restore, for as long as the cluster keeps its id.
/// </summary>
internal sealed class ForkDetector(BackupOptions options, IBackupNode node, LocationCache location)
{
    private enum History
    {
        Same,
        Other,

        /// <summary>The node cannot tell at the moment.</summary>
        Unknown,
    }

    /// <returns>Whether the known files are certainly of this node's history.</returns>
    public async Task<bool> Check(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var archived = location.OwnCluster(state.Id);
        var history = location.IsForked || archived.IsForked ? History.Other : await Compare(archived, state, cancellation);
        if (history != History.Other)
        {
            return history == History.Same;
        }

        location.IsForked = true;
        node.Warn(Topics.Fork, Describe(node.RecoverLeader));
        await Record(store, archived, state, cancellation);
        return false;
    }

    /// <summary>All nodes name the leader, because a follower may lack acknowledged writes.</summary>
    private Diagnostic Describe(NodeCommand? recovery)
    {
        var problem = $"{options.To} has writes under this cluster's id that this node never had: the disks were put back to an earlier "
            + "state, or a copy of them has run.";
        var advice = recovery is var (leader, command)
            ? $"Stop all nodes, the leader {leader} last, and run '{command}' on {leader}. Then move the other nodes' data directories "
                + "aside, and start all."
            : "When the cluster has a leader, this warning has the command for that.";
        return new(problem, $"No restore is complete until the cluster has a new id. {advice}", Severity.Critical)
        {
            Commands = recovery is null ? null : [recovery.Command],
        };
    }

    /// <summary>Compares the ends of the newest backup, the last log file, and the last log file that this node has applied.</summary>
    private async Task<History> Compare(ArchivedCluster archived, BackupNodeState state, CancellationToken cancellation)
    {
        var ends = archived.Logs.Select(file => file.LastEntry).OrderBy(end => end.Index).ToList();
        var applied = ends.Where(end => end.Index <= state.Applied);
        var backups = archived.Backups.Select(backup => backup.Last);
        foreach (var end in applied.TakeLast(1).Concat(ends.TakeLast(1)).Concat(backups.Take(1)).Distinct())
        {
            var history = await Compare(end, cancellation);
            if (history != History.Same)
            {
                return history;
            }
        }

        return History.Same;
    }

    private async Task<History> Compare(EntryStamp archived, CancellationToken cancellation)
    {
        // Only committed entries are archived. The file was listed before the majority confirms this index.
        if (node.EntryAt(archived.Index) is null && await node.ConfirmCommitIndex(cancellation) < archived.Index)
        {
            return History.Other;
        }

        if (node.EntryAt(archived.Index) is not { } own)
        {
            return History.Unknown;
        }

        return own.Position == archived.Position && (own.At ?? archived.At) == archived.At ? History.Same : History.Other;
    }

    private async Task Record(IBackupStore store, ArchivedCluster archived, BackupNodeState state, CancellationToken cancellation)
    {
        if (node.EntryAt(state.Applied) is not { At: { } at } last)
        {
            return;
        }

        // Just after its start, a node's last entry can be one that both histories share. A second record then shows the later history.
        var own = new EntryStamp(last.Position, at);
        var recorded = archived.Records.OfType<ForkRecord>().Select(fork => fork.Entry).ToList();
        var addsEvidence = archived.Contradicts(own) && !recorded.Exists(archived.Contradicts);
        if (recorded.Count > 0 && !addsEvidence)
        {
            return;
        }

        try
        {
            await location.Add(store, new ForkRecord(location.Name, state.Id, own), cancellation);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next check tries again. The caller's own writes report the failure, and may free the space that the record needs.
        }
    }
}
