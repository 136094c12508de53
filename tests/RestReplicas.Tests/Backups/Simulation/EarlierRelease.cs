using RestReplicas.Backups.Planning;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>
/// Writes files as release a5aa2d1 does: no records; a log that begins with the oldest entry at hand, which can be the parent's; and no
/// backup in a period that has one of any cluster, unless the cluster was restored and has none. It removes nothing.
/// </summary>
internal static class EarlierRelease
{
    public static void Poll(SimCluster cluster, SimLocation location)
    {
        try
        {
            WriteBackup(cluster, location);
            WriteLog(cluster, location);
        }
        catch (IOException)
        {
            // It tries again at the next poll.
        }
    }

    private static void WriteBackup(SimCluster cluster, SimLocation location)
    {
        var key = cluster.Keys[0];
        var last = cluster.History[^1];
        var name = new BackupName(SimNode.Name, cluster.Clock, last.Position, key.Secret is not null);
        var every = cluster.Options.Every;
        var isRestoredAndWithout = last.Term.Value > ArchivedCluster.TermJump && location.Backups.All(file => file.Writer != cluster);
        if (isRestoredAndWithout || location.Backups.All(file => ((BackupName)file.Name).Period(every) != name.Period(every)))
        {
            location.Put(cluster, name, new(cluster, cluster.History, key));
        }
    }

    private static void WriteLog(SimCluster cluster, SimLocation location)
    {
        var written = location.Logs.Where(file => file.Writer == cluster).Select(file => ((LogFile)file.Name).Last.Index);
        var entries = cluster.History[(int)Math.Min(written.Append(cluster.Trimmed).Max(), cluster.Count)..];
        if (entries is [var first, ..])
        {
            var key = cluster.Keys[0];
            var at = Times.Of(entries[^1].Timestamp);
            var name = new LogFile(SimNode.Name, cluster.Id, first.Index, entries[^1].Position, at, key.Secret is not null);
            location.Put(cluster, name, new(cluster, entries, key));
        }
    }
}
