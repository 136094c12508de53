using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// Deals with other clusters that have this cluster's name and place: its parent, a copy, or an earlier trial. Writes the records from
/// which <see cref="Succession"/> decides, and warns if a restore would have to ask.
/// </summary>
internal sealed class OtherClusters(BackupOptions options, IBackupNode node, KnownPlace place)
{
    private const string Topic = "other clusters", RecordsTopic = "backup records";

    /// <summary>Records where the cluster comes from, and that it is alive if another one has seen it.</summary>
    public Task RecordOwnState(IBackupStore store, BackupNodeState state, CancellationToken stop) => Try(
        async () =>
        {
            await place.AddOrigin(store, state, stop);
            var catalog = place.Backups;
            if (state.HasLeader && catalog.Find(state.Id) is { } own && Succession.ProofOfLife(catalog, own, place.Name) is { } proof)
            {
                await place.Add(store, proof, stop);
            }
        },
        stop);

    /// <summary>
    /// Records for each other cluster during how many backups it has written nothing. Called after the backup of a period.
    /// </summary>
    public Task RecordSilence(IBackupStore store, ClusterId id, CancellationToken stop) => Try(
        async () =>
        {
            var catalog = await place.ListAll(store, stop);
            var own = catalog.Find(id)!;
            foreach (var other in catalog.Clusters.Where(other => other != own))
            {
                var backups = Succession.SilenceAfterBackup(own, other, catalog.Now);
                if (backups <= Retention.MaxSilence(options))
                {
                    await place.Note(new SilentRecord(place.Name, id, other.Id, other.Progress, backups), stop);
                }
            }
        },
        stop);

    public Task WriteNoted(IBackupStore store, CancellationToken stop) =>
        place.HasNoted ? Try(() => place.WriteNoted(store, stop), stop) : Task.CompletedTask;

    public void Warn(ClusterId id)
    {
        var catalog = place.Backups;
        node.Warn(Topic, catalog.Find(id) is { } own ? Warning(catalog, own) : null);
    }

    private string? Warning(Catalog catalog, ArchivedCluster own)
    {
        var others = catalog.Clusters.Where(other => other != own).OrderByDescending(other => other.LastFile).ToList();
        if (others.Except(Succession.Predecessors(catalog, own)).FirstOrDefault() is { } rival)
        {
            // No command that removes its files: this cluster may be the copy.
            return $"{options.To} also has files of the cluster {rival.Id}, with the same Cluster:Name, so a restore of this cluster needs "
                + $"--line {own.Id}. If one of them is a copy, give it another Backups:To. If the other one has ended, this warning ends "
                + $"within {Succession.SilentBackups + 1} periods in which this cluster has documents.";
        }

        return others.Find(other => Succession.Silence(own, other) >= Retention.MaxSilence(options)) is { } silent
            ? $"The cluster {silent.Id} has written nothing to {options.To} during {Retention.MaxSilence(options)} backups of "
                + "this one. Its newest backup and the log after it are kept, because it may be alive. If you do not need them: "
                + Removal(silent)
            : null;
    }

    private string Removal(ArchivedCluster cluster) => RemovalCommand.For(
        options,
        [LogFile.FolderOf(place.Name, cluster.Id), $"{PlaceRecord.FolderOf(place.Name)}{cluster.Id}/"],
        [.. cluster.Backups.Select(backup => backup.Name)]);

    /// <summary>A record that cannot be written must not prevent a backup, or the removal that makes room.</summary>
    private async Task Try(Func<Task> write, CancellationToken stop)
    {
        try
        {
            await write();
            node.Warn(RecordsTopic, null);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            node.Warn(RecordsTopic, $"This node cannot write to {PlaceRecord.FolderOf(place.Name)} in {options.To}: {e.Message}");
        }
    }
}
