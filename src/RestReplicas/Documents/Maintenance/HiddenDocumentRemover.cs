using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;
using RestReplicas.Storage;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.State;

namespace RestReplicas.Documents.Maintenance;

/// <summary>
/// While this node leads, removes documents that have expired, or whose collection was emptied. Each step is a log entry, and so a change
/// in the feed. Its timestamp also advances the cluster's time, so that documents expire while nothing else is written.
/// </summary>
internal sealed partial class HiddenDocumentRemover(Node node, DocumentReader reader, ILogger<HiddenDocumentRemover> log)
    : BackgroundService
{
    private const int DocumentsPerStep = 200;

    /// <summary>The interval between two searches for expired documents.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private long Now => node.Status.View.Time.At(NodeClock.Elapsed);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var seen = -1L;
        DueRemovals? step = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            var wait = step?.Next is { } next
                ? TimeSpan.FromMilliseconds(Math.Clamp(next - Now, 0, MaxWait.TotalMilliseconds))
                : MaxWait;
            var status = await node.WaitForStatus(s => CanRemove(s) && s.Applied.Index != seen, wait, stoppingToken);
            seen = status.Applied.Index;
            step = CanRemove(status) ? await Remove(step, stoppingToken) : null;
            if (step is not { IsFull: true })
            {
                await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private bool CanRemove(NodeStatus status) => status is { Leads: true, Damage: null } && !node.StopsTime;

    /// <summary>Returns the removed documents; null if it is unknown whether they were removed.</summary>
    private async Task<DueRemovals?> Remove(DueRemovals? before, CancellationToken stop)
    {
        try
        {
            var step = reader.ReadDue(Now, before, DocumentsPerStep);
            if (step.Due.Count == 0)
            {
                return step;
            }

            var command = new Command(Key: null, step.Due) { Author = Encoding.UTF8.GetBytes(step.Author ?? "") };
            var result = await node.Write(command, Acks.Majority, TimeLimit, stop);
            return result is WriteResult.Applied ? step : null;
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
        }
        catch (SqliteException e)
        {
            LogFailed(log, e);
        }

        return null;
    }

    [LoggerMessage(LogLevel.Warning, "Documents that have expired could not be read, and will be removed later")]
    private static partial void LogFailed(ILogger log, SqliteException cause);
}
