using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Schedule;

/// <summary>
/// Deals with other clusters that have this cluster's name and location: its parent, a copy, or an earlier trial. Writes the records from
/// which <see cref="Succession"/> and <see cref="EmptyStart"/> decide, and warns of lost data, or if a restore would have to ask.
/// </summary>
internal sealed class OtherClusters(BackupOptions options, IBackupNode node, LocationCache location)
{
    /// <summary>The most lost clusters that a warning names.</summary>
    private const int MaxNamed = 5;

    /// <summary>Whether the last warning was that the cluster began empty.</summary>
    public bool WarnsOfLoss { get; private set; }

    /// <summary>Records where the cluster comes from, and that it is alive if another one has seen it.</summary>
    public Task RecordOwnState(IBackupStore store, BackupNodeState state, CancellationToken stop) => Try(
        async () =>
        {
            await location.AddOrigin(store, node, state, stop);
            await RecordEmptyStart(store, state, stop);
            var catalog = location.Backups;
            var own = state.HasLeader ? catalog.Find(state.Id) : null;
            if (own is not null && Succession.DueHeartbeat(catalog, own, location.Name) is { } heartbeat)
            {
                await location.Add(store, heartbeat, stop);
            }
        },
        stop);

    /// <summary>
    /// Records for each other cluster during how many backups it has written nothing. Called after the backup of a period.
    /// </summary>
    public Task RecordInactivity(IBackupStore store, ClusterId id, CancellationToken stop) => Try(
        async () =>
        {
            var catalog = await location.ListAll(store, stop);
            var own = catalog.Find(id)!;
            foreach (var other in catalog.Clusters.Where(other => other != own))
            {
                var backups = Succession.InactivityAfterBackup(own, other, catalog.Now);
                if (backups <= Retention.MaxInactivity(options))
                {
                    await location.Enqueue(new InactivityRecord(location.Name, id, other.Id, other.Progress, backups), stop);
                }
            }
        },
        stop);

    public Task Flush(IBackupStore store, CancellationToken stop) =>
        location.HasQueued ? Try(() => location.Flush(store, stop), stop) : Task.CompletedTask;

    public void Warn(ClusterId id)
    {
        var catalog = location.Backups;
        var start = new EmptyStart(catalog, id);
        WarnsOfLoss = start.Lost.Any();
        node.Warn(Topics.OtherClusters, WarningOfLoss(start) ?? (catalog.Find(id) is { } own ? Warning(catalog, own, start) : null));
    }

    /// <summary>After a restore, the parent's backups take room that <c>Backups:Keep</c> does not free.</summary>
    public string? AdviceForSpace(ClusterId id)
    {
        var catalog = location.Backups;
        var others = catalog.Clusters.Where(other => other.Id != id).ToList();
        var ended = catalog.Find(id) is { } own ? Succession.Predecessors(catalog, own) : [];
        List<BackupName> older = [.. ended.SelectMany(other => other.Backups.Skip(1)).Select(backup => backup.Name)];
        if (older.Count > 0)
        {
            return "Backups:Keep does not count the backups of the clusters before this one. If their newest states are enough: "
                + RemovalCommand.For(options, [], older);
        }

        var count = others.Sum(other => other.Backups.Count);
        return count == 0 ? null : $"{count} of the backups there are other clusters', and Backups:Keep does not count them.";
    }

    /// <summary>Lists the logs, too: all data of a young cluster may have come after its only backup.</summary>
    private async Task RecordEmptyStart(IBackupStore store, BackupNodeState state, CancellationToken stop)
    {
        var id = state.Id;
        var acceptsLoss = node.AcceptsLoss;

        // A node that is catching up may lack the cluster's old writes. It makes no backup either, so the record still comes first.
        var mayRecord = state.IsFresh && new EmptyStart(location.Backups, id).Unrecorded.Any();
        if (!acceptsLoss && !mayRecord)
        {
            return;
        }

        var start = new EmptyStart(await location.ListAll(store, stop), id);
        var found = await FindLost(start, stop);

        // The acceptance comes first, so that this node does not warn in between.
        foreach (var other in acceptsLoss ? found.Union(start.Lost) : [])
        {
            await location.Add(store, new AcceptedLossRecord(location.Name, id, other.Id, other.Progress), stop);
        }

        foreach (var other in found)
        {
            await location.Add(store, new BeganEmptyRecord(location.Name, id, other.Id), stop);
        }

        if (acceptsLoss)
        {
            node.EndAcceptance();
        }
    }

    /// <summary>Returns the unrecorded clusters in whose place this one may have begun.</summary>
    private async Task<List<ArchivedCluster>> FindLost(EmptyStart start, CancellationToken stop)
    {
        List<ArchivedCluster> lost = [];
        foreach (var other in start.Unrecorded.Where(other => other.MayHaveData && !start.IsGivenUp(other)))
        {
            var beganLater = start.BeginningOf(other, options.Keep) is { } beginning && await IsOlderThan(beginning, stop);
            if (!beganLater)
            {
                lost.Add(other);
            }
        }

        return lost;
    }

    /// <summary>A failed read leaves a doubt. It must not prevent the record, which has to precede the first backup.</summary>
    private async Task<bool> IsOlderThan(DateTime time, CancellationToken stop)
    {
        try
        {
            return await node.HasWriteBefore(time, stop);
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private Diagnostic? WarningOfLoss(EmptyStart start)
    {
        if (start.WorthRestoring.Take(MaxNamed).ToList() is not [var lost, .. var more])
        {
            return null;
        }

        var others = more.Count == 0 ? "" : $" It also lacks the data of {string.Join(" and ", more.Select(other => other.Id))}.";
        var recover = $"recover --from {ShellWord.Of(options.To!)} --line {lost.Id}";
        var accept = $"touch {ShellWord.Of(node.AcceptanceFile)}";
        return new(
            $"This cluster began empty, although {options.To} {(lost.HasBackupWithData ? "has" : "may have")} data of an earlier one.",
            $"That is the cluster {lost.Id}, with the same Cluster:Name.{others} If the nodes have lost their disks, stop them, move "
            + $"their data directories aside, and restore that data with '{recover}'. It lacks what was written here since. "
            + "If the other cluster still runs, give this one another Backups:To. "
            + $"To accept the loss, which deletes nothing, run on one node: {accept}",
            Severity.Critical)
        {
            Commands = [$"restreplicas {recover}", accept],
        };
    }

    private Diagnostic? Warning(Catalog catalog, ArchivedCluster own, EmptyStart start)
    {
        var others = catalog.Clusters.Where(other => other != own).OrderByDescending(other => other.LastFile).ToList();
        if (others.Except(Succession.Predecessors(catalog, own)).FirstOrDefault(other => !start.IsGivenUp(other)) is { } rival)
        {
            // No command that removes its files: this cluster may be the copy.
            var condition = own.IsRestored || own.IsKnownToHaveDocuments ? "" : ", or when this cluster has a backup with documents";
            var advice = "If one of them is a copy, give it another Backups:To. If the other one has ended, this warning ends within "
                + $"{Succession.InactiveBackups + 1} periods{condition}.";
            return new(
                $"{options.To} also has files of the cluster {rival.Id}, with the same Cluster:Name, so a restore of this cluster needs "
                + $"--line {own.Id}.",
                advice);
        }

        if (others.Find(other => Succession.Inactivity(own, other) >= Retention.MaxInactivity(options)) is not { } inactive)
        {
            return null;
        }

        return new(
            $"The cluster {inactive.Id} has written nothing to {options.To} during {Retention.MaxInactivity(options)} backups of this one.",
            $"Its newest backup and the log after it are kept, because it may be alive. If you do not need them: {Removal(inactive)}")
        {
            Commands = [Removal(inactive)],
        };
    }

    private string Removal(ArchivedCluster cluster) => RemovalCommand.For(
        options,
        [LogFile.FolderOf(location.Name, cluster.Id), $"{CatalogRecord.FolderOf(location.Name)}{cluster.Id}/"],
        [.. cluster.Backups.Select(backup => backup.Name)]);

    /// <summary>A record that cannot be written must not prevent a backup, or the removal that makes room.</summary>
    private async Task Try(Func<Task> write, CancellationToken stop)
    {
        try
        {
            await write();
            node.Warn(Topics.BackupRecords, null);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            var diagnostic = new Diagnostic(
                $"This node cannot write to {CatalogRecord.FolderOf(location.Name)} in {options.To}: {e.Message}");
            node.Warn(Topics.BackupRecords, diagnostic);
        }
    }
}
