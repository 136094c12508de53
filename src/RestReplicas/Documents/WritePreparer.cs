using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.History;

namespace RestReplicas.Documents;

/// <summary>Computes a write's changes, and checks them against the constraints. It turns each failure into the write's result.</summary>
public sealed class WritePreparer(Node node, SchemaChecker schemas, IgnoredArrayChecker arrays)
{
    /// <summary>Computes changes, and reserves memory for them. Returns a result instead if nothing is to be proposed.</summary>
    internal async ValueTask<Computation> Prepare(
        WriteAttempt attempt, Func<ClientId, Deadline, ValueTask<Computation>> compute, MemoryReserver reserve)
    {
        try
        {
            var computed = await compute(attempt.Caller.Client, attempt.Deadline);
            if (computed.Result is null && attempt.Kind != CommandKind.BulkChange) // a step applies the constraints itself
            {
                computed = await CheckConstraints(attempt, computed.Changes);
            }

            if (computed.Result is not null)
            {
                return computed;
            }

            if (attempt.Deadline.IsOver)
            {
                return Computation.Of(new WriteResult.TooSlow());
            }

            var bytes = computed.Changes.OfType<Change.Put>().Sum(put => put.Body.Length);
            return reserve(bytes) ? computed : Computation.Of(new DocumentRefusal.Overloaded());
        }
        catch (Exception e) when (ReadFailures.IsRefusal(e))
        {
            return Computation.Of(ReadFailures.ToRefusal(e, node));
        }
    }

    internal async ValueTask<Computation> CheckConstraints(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        try
        {
            return await arrays.Check(attempt, changes) is { } refusal ? Computation.Of(refusal) : await schemas.Check(attempt, changes);
        }
        catch (NoTurnException)
        {
            return Computation.Of(new WriteResult.TooSlow());
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return Computation.Of(new WriteResult.NotLeader());
        }
    }
}
