using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// Finds files of this cluster's id that belong to another history: the disks were put back to an earlier state, or a copy of them has run.
/// A <see cref="ForkRecord"/> then tells all nodes and every restore, for as long as the cluster keeps its id.
/// </summary>
internal sealed class ForkDetector(BackupOptions options, IBackupNode node, LocationCache location)
{
    public const string Topic = "fork";

    /// <returns>Whether the known files are certainly of this node's history.</returns>
    public async Task<bool> Check(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var archived = location.OwnCluster(state.Id);
        var isSame = location.IsForked || archived.IsForked ? false : await Compare(archived, state, cancellation);
        if (isSame is not false)
        {
            return isSame is true;
        }

        location.IsForked = true;
        node.Warn(
            Topic,
            $"{options.To} has writes under this cluster's id that this node never had: the disks were put back to an earlier state, or "
            + "a copy of them has run. No restore is complete until the cluster has a new id. Stop all nodes, this one last, and run "
            + $"'{node.RecoverCommand}' on this machine. Then move the other nodes' data directories aside, and start all.");
        await Record(store, archived, state, cancellation);
        return false;
    }

    /// <summary>Compares the ends of the newest backup, the last log file, and the last log file that this node has applied.</summary>
    /// <returns>Null if the node cannot tell at the moment.</returns>
    private async Task<bool?> Compare(ArchivedCluster archived, BackupNodeState state, CancellationToken cancellation)
    {
        var ends = archived.Logs.Select(file => file.LastEntry).OrderBy(end => end.Index).ToList();
        var applied = ends.Where(end => end.Index <= state.Applied);
        var backups = archived.Backups.Select(backup => backup.Last);
        foreach (var end in applied.TakeLast(1).Concat(ends.TakeLast(1)).Concat(backups.Take(1)).Distinct())
        {
            if (await Has(end, cancellation) is not true and var result)
            {
                return result;
            }
        }

        return true;
    }

    private async Task<bool?> Has(EntryStamp archived, CancellationToken cancellation)
    {
        // Only committed entries are archived. The file was listed before the majority confirms this index.
        if (node.EntryAt(archived.Index) is null && await node.ConfirmCommitIndex(cancellation) < archived.Index)
        {
            return false;
        }

        return node.EntryAt(archived.Index) is { } own ? own.Position == archived.Position && (own.At ?? archived.At) == archived.At : null;
    }

    private async Task Record(IBackupStore store, ArchivedCluster archived, BackupNodeState state, CancellationToken cancellation)
    {
        if (archived.Records.OfType<ForkRecord>().Any() || node.EntryAt(state.Applied) is not { At: { } at } last)
        {
            return;
        }

        try
        {
            await location.Add(store, new ForkRecord(location.Name, state.Id, new(last.Position, at)), cancellation);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next check tries again. The caller's own writes report the failure, and may free the space that the record needs.
        }
    }
}
