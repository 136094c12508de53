using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.History;

namespace RestReplicas.Documents;

/// <summary>Turns the exceptions of the reads that prepare a write into that write's result.</summary>
internal static class ReadFailures
{
    public static bool IsRefusal(Exception error) => error
        is NoTurnException or DamagedStateException or WorkBudgetException
        or HistoryGoneException or HistoryGapException or RefusedQueryException;

    /// <summary>Also reports damage to the node.</summary>
    public static WriteResult ToRefusal(Exception error, Node node)
    {
        if (error is DamagedStateException damaged)
        {
            node.ReportDamage(damaged.Damage);
        }

        return error switch
        {
            NoTurnException => new WriteResult.TooSlow(),
            WorkBudgetException => new DocumentRefusal.TooMuchWork(),
            HistoryGoneException gone => new DocumentRefusal.HistoryGone(gone.First),
            HistoryGapException gap => new DocumentRefusal.NotStored(gap.Gap),
            RefusedQueryException refused => new DocumentRefusal.Unclear(refused.Parameter, refused.Message),
            _ => new WriteResult.NotLeader(),
        };
    }
}
