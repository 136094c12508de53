using RestReplicas.Replication.Pending;
using RestReplicas.Schemas;
using RestReplicas.Storage.Rules;
using RestReplicas.Storage.State;

namespace RestReplicas.Documents;

/// <summary>
/// Checks the documents of a write against the schemas of their collections, on the leader and before the log (PROTOCOL.md, Rules). Each
/// put then names its schema. The first document that does not fit becomes a refusal, which goes through the log like that of a patch.
/// </summary>
public sealed class SchemaChecker(DocumentReader reader, WorkThreads threads)
{
    /// <summary>The maximum number of documents that are checked on the request's thread.</summary>
    private const int QuickDocuments = 8;

    /// <summary>Outcomes are stored, and names of members can be long.</summary>
    private const int MaxPointerLength = 1024;

    /// <summary>Returns the changes to propose, or the result of a write that cannot be checked.</summary>
    /// <exception cref="Storage.DamagedStateException">A stored schema is damaged.</exception>
    public ValueTask<Computation> Check(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        var rules = reader.Rules;
        var puts = rules.IsEmpty ? null : changes.OfType<Change.Put>().Where(put => rules[put.Collection].Schema != 0).ToList();
        if (puts is null or [])
        {
            return new(Computation.Of(changes));
        }

        var bytes = puts.Sum(put => (long)put.Body.Length);
        if (puts.Count <= QuickDocuments && bytes <= WorkThreads.QuickBytes && CheckQuickly(changes, rules) is { } quick)
        {
            return new(Computation.Of(quick));
        }

        // Costly checks in one collection take turns with those in others.
        return new(threads.Run(() => CheckFully(attempt, changes, bytes), client: $"schema of {puts[0].Collection}"));
    }

    /// <summary>Returns null if a schema is not compiled yet, or if a document takes more work.</summary>
    private List<Change>? CheckQuickly(IReadOnlyList<Change> changes, RuleSet rules) => CheckAll(changes, put =>
    {
        var number = rules[put.Collection].Schema;
        if (number == 0)
        {
            return put;
        }

        return reader.FindCompiledSchema(put.Collection, number) is { } schema ? CheckOne(put, schema, CompiledSchema.QuickBudget) : null;
    });

    /// <summary>The documents share the work of one check, by their sizes.</summary>
    private Computation CheckFully(WriteAttempt attempt, IReadOnlyList<Change> changes, long bytes)
    {
        var checkedChanges = CheckAll(changes, put =>
        {
            if (attempt.Deadline.IsOver)
            {
                return null;
            }

            var share = Math.Min(CompiledSchema.DefaultBudget * put.Body.Length / bytes, CompiledSchema.DefaultBudget);
            var budget = Math.Max(share, CompiledSchema.QuickBudget);
            return reader.CompileSchema(put.Collection) is { } schema ? CheckOne(put, schema, budget) : put;
        });
        if (attempt.Deadline.IsOver)
        {
            return Computation.Of(new WriteResult.TooSlow());
        }

        return checkedChanges is null ? Computation.Of(new WriteResult.TooCostlyToCheck()) : Computation.Of(checkedChanges);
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
    private static Change? CheckOne(Change.Put put, StoredSchema schema, long budget) => schema.Compiled.Validate(put.Body, budget) switch
    {
        ValidationResult.Valid => put with { Schema = schema.Number },
        ValidationResult.Invalid(var errors) =>
            new Change.Invalid(put.Collection, put.Id, put.Condition, schema.Number, [.. errors.Select(ToViolation)]),
        _ => null,
    };

    /// <summary>A pointer that is too long is replaced by that of a value around it.</summary>
    private static Violation ToViolation(SchemaError error)
    {
        var pointer = error.Pointer;
        return new(pointer.Length <= MaxPointerLength ? pointer : pointer[..pointer.LastIndexOf('/', MaxPointerLength)], error.Detail);
    }
}
