using RestReplicas.Common;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Scheduling;

/// <summary>
/// Runs queries of any length on the pool for reads, in short turns. Between its turns, a query keeps a thread and a snapshot, which only a
/// few may do. A query that finds no seat among those few is abandoned, waits without either, and begins again.
/// </summary>
public sealed class QueryRunner(Scheduler scheduler, DataDirectory directory)
{
    /// <summary>Returns the helpers for one query.</summary>
    internal Func<ClientId, IScanHelpers> HelpersOf { get; set; } = client => new IdleProcessors(scheduler.Reads, client);

    /// <param name="query">The query. It may be called again, after its pause has thrown an exception.</param>
    /// <exception cref="NoTurnException">The deadline has passed before the query could begin.</exception>
    public async ValueTask<T> Run<T>(ClientId client, Deadline deadline, Func<QueryPause, T> query, CancellationToken cancelled)
    {
        var turns = new QueryTurns(scheduler, directory.Readers, client, cancelled) { MayWait = true };
        while (true)
        {
            try
            {
                return await turns.Run(deadline, query);
            }
            catch (QueryMustWaitException abandoned)
            {
                await turns.WaitForSeat(abandoned.IsLong, abandoned.Deadline);
            }
        }
    }

    /// <summary>Runs a query without restarts, for callers that hold locks. A query that finds no seat ends with what it has.</summary>
    /// <exception cref="NoTurnException">The deadline has passed before the query could begin.</exception>
    public ValueTask<T> RunOnce<T>(ClientId client, Deadline deadline, Func<QueryPause, T> query) =>
        new QueryTurns(scheduler, directory.Readers, client, CancellationToken.None).Run(deadline, query);
}
