using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>
/// Checks the documents of a write against the schemas of their collections, on the leader and before the log (PROTOCOL.md, Constraints).
/// Each put then names its schema. The first document that does not fit becomes a refusal, which goes through the log like that of a patch.
/// </summary>
public sealed class SchemaChecker(DocumentReader reader, Scheduler scheduler)
{
    /// <summary>Outcomes are stored, and names of members can be long.</summary>
    private const int MaxPointerLength = 1024;

    /// <summary>The fewest bytes of documents that are worth another thread.</summary>
    private const int BytesPerPart = 64 * 1024;

    /// <summary>Returns the changes to propose, or the result of a write that cannot be checked.</summary>
    /// <exception cref="Storage.DamagedStateException">A stored schema is damaged.</exception>
    public ValueTask<Computation> Check(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        var constraints = reader.Constraints;
        var puts = constraints.IsEmpty ? null : changes.OfType<Change.Put>().Where(put => constraints[put.Collection].Schema != 0).ToList();
        if (puts is null or [])
        {
            return new(Computation.Of(changes));
        }

        var bytes = puts.Sum(put => (long)put.Body.Length);
        var parts = (int)Math.Min(bytes / BytesPerPart, Math.Min(puts.Count, scheduler.Writes.Turns.Seats));
        return parts > 1 ? CheckInParts(attempt, changes, bytes, parts) : CheckPart(attempt, changes, bytes);
    }

    /// <summary>Checks consecutive changes concurrently, each part in a turn. The result is the same as that of one part.</summary>
    private async ValueTask<Computation> CheckInParts(WriteAttempt attempt, IReadOnlyList<Change> changes, long bytes, int parts)
    {
        var chunks = changes.Chunk((changes.Count + parts - 1) / parts);
        var results = await Task.WhenAll(chunks.Select(chunk => CheckPart(attempt, chunk, bytes).AsTask()));
        var joined = new List<Change>(changes.Count);
        foreach (var part in results)
        {
            if (part.Result is not null)
            {
                return part;
            }

            joined.AddRange(part.Changes);
            if (joined[^1] is Change.Invalid)
            {
                break;
            }
        }

        return Computation.Of(joined);
    }

    /// <param name="bytes">The size of the documents of all parts.</param>
    private ValueTask<Computation> CheckPart(WriteAttempt attempt, IReadOnlyList<Change> changes, long bytes)
    {
        var budget = new WorkBudget(CompiledSchema.DefaultBudget);
        return scheduler.Writes.Run(
            attempt.Caller.Client, attempt.Deadline, budget, work => CheckWithin(work, attempt.Deadline, changes, bytes));
    }

    private Computation CheckWithin(WorkBudget work, Deadline deadline, IReadOnlyList<Change> changes, long bytes)
    {
        var checkedChanges = CheckAll(changes, put => deadline.IsOver ? null : CheckOne(put, work, bytes));
        if (deadline.IsOver)
        {
            return Computation.Of(new WriteResult.TooSlow());
        }

        return checkedChanges is null ? Computation.Of(new DocumentRefusal.TooCostlyToCheck()) : Computation.Of(checkedChanges);
    }

    /// <summary>Stops at the first refusal, because later changes have no effect. Returns null if a put could not be checked.</summary>
    private static List<Change>? CheckAll(IReadOnlyList<Change> changes, Func<Change.Put, Change?> check)
    {
        var results = new List<Change>(changes.Count);
        foreach (var change in changes)
        {
            if ((change is Change.Put put ? check(put) : change) is not { } result)
            {
                return null;
            }

            results.Add(result);
            if (result is Change.Invalid)
            {
                break;
            }
        }

        return results;
    }

    /// <summary>Returns null if the check takes more work.</summary>
    /// <param name="bytes">The size of all documents that share the work.</param>
    private Change? CheckOne(Change.Put put, WorkBudget work, long bytes)
    {
        var number = reader.Constraints[put.Collection].Schema;
        if (number == 0)
        {
            return put;
        }

        var compiled = reader.FindCompiledSchema(put.Collection, number);
        if (work.IsQuick && (compiled is null || bytes > WorkBudget.QuickBytes))
        {
            work.GiveUp();
            return null;
        }

        if ((compiled ?? reader.CompileSchema(put.Collection)) is not { } schema)
        {
            return put;
        }

        return schema.Compiled.Validate(put.Body, work.IsQuick ? work : ShareOf(work, put.Body.Length, bytes)) switch
        {
            ValidationResult.Valid => put with { Schema = schema.Number },
            ValidationResult.Invalid(var errors) =>
                new Change.Invalid(put.Collection, put.Id, put.Condition, schema.Number, [.. errors.Select(ToViolation)]),
            _ => null,
        };
    }

    /// <summary>The documents share the work of one check, by their sizes. The smallest still gets the quick budget.</summary>
    private static WorkBudget ShareOf(WorkBudget work, long size, long bytes) =>
        new(Math.Clamp(work.Units * size / bytes, WorkBudget.QuickUnits, work.Units));

    /// <summary>A pointer that is too long is replaced by that of a value around it.</summary>
    private static Violation ToViolation(SchemaError error)
    {
        var pointer = error.Pointer;
        return new(pointer.Length <= MaxPointerLength ? pointer : pointer[..pointer.LastIndexOf('/', MaxPointerLength)], error.Detail);
    }
}
