using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Storage;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.History;

/// <summary>Counts the histories that are shorter than a day, and has old versions removed although nobody writes.</summary>
public sealed class HistoryMonitor(Node node, DocumentReader reader, ClusterClock clock, HistoryOptions options) : PollingService(Interval)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>The number of collections whose history was cut to less than a day on this node.</summary>
    public int ShortHistories { get; private set; }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        if (node.Status is not { Damage: null } status || node.StopsTime)
        {
            return;
        }

        try
        {
            var history = reader.ReadHistoryStatus(since: clock.Now - (long)options.UndoTime.TotalMilliseconds);
            ShortHistories = options.Keep > TimeSpan.Zero ? history.CutCollections.Count : 0;
            if (status.Leads && IsOverdue(history))
            {
                await clock.AdvanceLog(Deadline.After(Interval)).WaitAsync(stopping);
            }
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
        }
        catch (Exception e) when (e is SqliteException or IOException or OperationCanceledException)
        {
            // The node stops, or is replacing its file. The next poll reads again.
        }
    }

    /// <summary>
    /// Whether old versions wait for a log entry before they can be trimmed. Nodes trim by the earlier of their clock and the log's time,
    /// so that a wrong clock removes nothing. They do so at each new mark, which takes an entry in a later interval than the last
    /// one.
    /// </summary>
    private bool IsOverdue(HistoryStatus history)
    {
        var now = Math.Min(clock.Now, node.Now.Wall) - RestorePointTable.Interval;
        return history.OldestEnd < now - (long)options.Keep.TotalMilliseconds && reader.Time < now;
    }
}
