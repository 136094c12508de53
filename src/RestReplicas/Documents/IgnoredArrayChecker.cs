using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>Refuses a write that would evade a unique index with an array (<see cref="IgnoredArrays"/>), before the log.</summary>
public sealed class IgnoredArrayChecker(DocumentReader reader, Scheduler scheduler)
{
    /// <summary>Returns null if the changes may be proposed.</summary>
    /// <exception cref="Storage.DamagedStateException">A stored document is damaged.</exception>
    public ValueTask<WriteResult?> Check(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        var bytes = reader.Constraints.IsEmpty ? 0 : changes.OfType<Change.Put>().Where(MayHaveArray).Sum(put => (long)put.Body.Length);
        return bytes == 0
            ? default
            : scheduler.Writes.Run(attempt.Caller.Client, attempt.Deadline, new WorkBudget(long.MaxValue), CheckWithin);

        WriteResult? CheckWithin(WorkBudget work)
        {
            if (work.IsQuick && bytes > WorkBudget.QuickBytes)
            {
                work.GiveUp();
                return null;
            }

            return changes.Select(Check).FirstOrDefault(refusal => refusal is not null);
        }
    }

    private bool MayHaveArray(Change.Put put) =>
        reader.Constraints[put.Collection].Enforced.Any(index => index.IgnoredArrays.MayBeIn(put.Body.Span));

    private WriteResult? Check(Change change, int number)
    {
        var why = change is Change.Put put
            ? reader.Constraints[put.Collection].ExplainIgnoredArray(put.Body, () => reader.Get(put.Collection, put.Id).Document?.Body)
            : null;
        return why is null ? null : new DocumentRefusal.OperationRefused(number, new DocumentRefusal.Unclear("document", why));
    }
}
