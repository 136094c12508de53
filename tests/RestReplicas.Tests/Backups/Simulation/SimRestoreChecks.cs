using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>
/// One invariant for every source: exit code 0 means exactly the state that was asked for. Each method runs <c>recover</c>, and compares
/// its result with the true histories.
/// </summary>
internal sealed class SimRestoreChecks(SimSite site, Accidents accidents)
{
    private SimLocation Location => site.Location;

    /// <summary>Whether nodes can always write what they know, and it stays in the location.</summary>
    private bool IsLocationReliable => (accidents & (Accidents.Outages | Accidents.LostFiles | Accidents.EarlierRelease)) == 0;

    public async Task<SimRestore> FromLocation(RestoreTarget target, SimCluster? line = null, IReadOnlyCollection<BackupKey>? keys = null)
    {
        var restore = await site.Operator.FromLocation(target, line, keys);
        if (restore.Cluster is not { } cluster)
        {
            return restore;
        }

        // An earlier release's files have nothing that tells two histories apart.
        var isUnverifiable = accidents.HasFlag(Accidents.EarlierRelease | Accidents.RolledBackDisks);
        var isOfOneHistory = cluster.Undone.Append(cluster.History).Any(history => IsPrefix(restore.History, history));
        Assert.True(isOfOneHistory || isUnverifiable, $"the restore is a prefix of one history of {cluster}");
        Assert.True(isOfOneHistory || accidents.HasFlag(Accidents.RolledBackDisks), $"the restore is a prefix of the history of {cluster}");
        Assert.True(target.Includes(EntryStamp.Of(restore.History[^1])), "nothing at or after --at is restored");
        if (restore.ExitCode != 0)
        {
            return restore;
        }

        Assert.False(restore.HasWrongDocuments, "damaged documents are named");
        if (target.Position is { } position)
        {
            Assert.True(restore.History.Count == position.Index - 1, $"--at {position} gives {restore.History.Count} entries");
            Assert.True(IsPrefix(restore.History, cluster.History) || !IsLocationReliable, $"--at {position} gives undone writes");
        }

        if (target == RestoreTarget.Newest && IsLocationReliable)
        {
            Assert.True(IsPrefix(restore.History, cluster.History), $"writes that {cluster} has undone are not restored");
            Assert.True(HasAllFiles(restore.History, cluster), $"the restore has all that {cluster} has archived");
        }

        return restore;
    }

    /// <param name="isInUse">Whether the operator uses the disk's cluster, or it cannot be told from the one in use.</param>
    public async Task<SimRestore> FromDisk(SimDisk disk, bool isInUse, SimCluster? line = null)
    {
        var restore = await site.Operator.FromDisk(disk, line);
        Assert.True(restore.ExitCode != 1 || line is null, $"--line takes any disk: {restore.Message}");
        Assert.True(restore.ExitCode == 1 || restore.History.SequenceEqual(disk.History), "a restore of a disk has the disk's entries");
        if (Location.IsUnreachable)
        {
            Assert.Contains(restore.Notes, note => note.Contains("cannot be listed", StringComparison.Ordinal));
            return restore;
        }

        Assert.True(restore.ExitCode == 1 || isInUse || line is not null, $"a disk of the replaced cluster {disk.Cluster} is taken");
        var hasAll = HasAllFiles(disk.History, disk.Cluster);
        var isPlain = IsLocationReliable && !accidents.HasFlag(Accidents.WrongClocks | Accidents.RolledBackDisks);
        Assert.True(restore.ExitCode != 0 || hasAll || !isPlain, $"a disk of {disk.Cluster} that lacks archived writes is called complete");
        var isCurrent = IsPrefix(disk.Cluster.History, disk.History);
        Assert.True(restore.ExitCode != 3 || !isPlain || !isCurrent, $"a current disk is called incomplete: {restore.Message}");
        return restore;
    }

    public async Task FromEmptyDisk() =>
        Assert.True((await site.Operator.FromDisk(disk: null)).ExitCode == 1, "a disk without a cluster is refused");

    public async Task<SimRestore> FromFile(SimFile file)
    {
        var restore = await site.Operator.FromFile(file);
        var ofDamage = site.Operator.Force ? 3 : 1;
        Assert.True(restore.ExitCode == (file.IsDamaged ? ofDamage : 0), $"{file.Name} gives {restore.ExitCode}: {restore.Message}");
        Assert.True(restore.ExitCode == 1 || restore.History.SequenceEqual(file.Content!.Entries), "a restore of a file has its entries");
        return restore;
    }

    /// <summary>Ends a restore into a real directory after some requests, by a signal or by <c>kill -9</c>, and runs it again.</summary>
    public async Task Interrupt(int requests, bool isKilled)
    {
        var expected = await FromLocation(RestoreTarget.Newest);
        var root = TemporaryFolders.CreateFolder().FullName;
        var data = Path.Combine(root, "data");
        using (var directory = DataDirectory.Recovery.IntoEmpty(Path.Combine(root, "running")))
        {
            directory.Begin();
            await File.WriteAllTextAsync(Path.Combine(directory.CreateScratch(), "backup.db"), "decrypted", Cancelled);
            Location.InterruptsAt = Location.Requests + requests;
            await Record.ExceptionAsync(() => site.Operator.FromLocation(RestoreTarget.Newest));
            Location.InterruptsAt = null;
            Assert.True(isKilled || directory.Interrupt());
            LiveFile.CopyDataDirectory(directory.Root, data); // the process has ended, so it disposes nothing in the copy
        }

        Assert.True(isKilled || !HasBackup(data), "a signal removes the decrypted backup");
        var refusal = Assert.Throws<StartupException>(() => DataDirectory.Open(data, SimNode.Name));
        Assert.Contains("interrupted", refusal.Message, StringComparison.Ordinal);
        using (var directory = DataDirectory.Recovery.IntoEmpty(data))
        {
            directory.Begin();
            Assert.False(HasBackup(data), "the next run removes the decrypted backup");
            var again = await FromLocation(RestoreTarget.Newest);
            Assert.True(again.ExitCode == expected.ExitCode && again.History.SequenceEqual(expected.History), "the next run restores all");
        }

        TemporaryFolders.Delete(root);
    }

    private static bool HasBackup(string data) => Directory.GetFiles(data, "backup.db", SearchOption.AllDirectories).Length > 0;

    private static bool IsPrefix(IReadOnlyList<Entry> prefix, ArraySegment<Entry> history) =>
        prefix.Count <= history.Count && history.Take(prefix.Count).SequenceEqual(prefix, ReferenceEqualityComparer.Instance);

    /// <summary>Whether a state has the last entry of each of the cluster's files, apart from those that were undone.</summary>
    private bool HasAllFiles(IReadOnlyList<Entry> state, SimCluster cluster) => Location.Files.Values
        .Where(file => file.Content?.Owner == cluster)
        .Select(file => file.Content!.Entries[^1])
        .Where(last => Has(cluster.History, last))
        .All(last => Has(state, last));

    private static bool Has(IReadOnlyList<Entry> history, Entry entry) =>
        entry.Index <= history.Count && ReferenceEquals(history[(int)entry.Index - 1], entry);
}
