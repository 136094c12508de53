using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>
/// Compares the responses that clients got with all committed changes. The change feed also has writes that were overwritten before anybody
/// read them. So it gives the exact state at every position, and every write and every read can be checked.
/// </summary>
internal sealed class CommittedChanges(IReadOnlyList<Change> changes, IReadOnlyList<Operation> operations)
{
    private readonly ILookup<string, Change> _changes = changes.ToLookup(c => c.Key);

    /// <summary>Finds the violations.</summary>
    /// <returns>A sentence for each of them.</returns>
    public IEnumerable<string> FindViolations() =>
        operations.GroupBy(o => o.Key).SelectMany(key => CheckWrites(key).Concat(CheckStates(key)));

    private IEnumerable<string> CheckWrites(IGrouping<string, Operation> key)
    {
        var writes = key.Where(o => o.Writes).ToList();
        var deletes = writes.Where(o => o.Kind == OperationKind.Delete).ToList();
        var puts = writes.Where(o => o.Kind == OperationKind.Put).ToDictionary(o => o.Value!);
        var matched = new HashSet<Operation>(ReferenceEqualityComparer.Instance);
        string? previous = null;
        foreach (var change in _changes[key.Key])
        {
            var write = change.Value is { } value
                ? puts.GetValueOrDefault(value)
                : FindDelete(change.At, previous, deletes.Where(o => !matched.Contains(o)));
            var isDuplicate = write is not null && !matched.Add(write);
            if (Violation(change, write, previous, isDuplicate) is { } violation)
            {
                var what = write is null ? change.Value ?? "deleted" : write.ToString();
                yield return $"{violation}: {key.Key} at {change.At}, {what}";
            }

            previous = change.Value;
        }

        foreach (var unmatched in writes.Where(o => o is { Outcome: OperationOutcome.Done, At: not null } && !matched.Contains(o)))
        {
            yield return $"a write that took effect is not among the changes: {unmatched}";
        }
    }

    /// <summary>
    /// Finds the client's request for a committed delete. Deletes have no unique value, so the position identifies them. If no delete has
    /// that position, one with an unknown outcome is taken: preferably one with a condition, because it matches fewer changes.
    /// </summary>
    private static Operation? FindDelete(Position at, string? previous, IEnumerable<Operation> unmatched) => unmatched
        .Where(o => o.At == at || (o is { Outcome: OperationOutcome.Unknown, At: null } && o.Fits(previous)))
        .MaxBy(o => (o.At == at, o.IfValue is not null));

    private static string? Violation(Change change, Operation? write, string? previous, bool isDuplicate) => write switch
    {
        null => "a change that no client made, or whose client was told that it certainly did not happen",
        { Outcome: OperationOutcome.Never or OperationOutcome.Declined } =>
            "a write happened although its client was told that it certainly did not",
        _ when isDuplicate => "a write happened twice",
        { At: { } at } when at != change.At => "a write is committed at another position than the one its client was given",
        _ when change.IsNew != (change.Value is not null && previous is null) => "the feed gives the wrong kind of change",
        _ when !write.Fits(previous) => $"a write happened though its condition did not hold ({previous ?? "no document"} was there)",
        { Existed: { } existed } when existed != (previous is not null) =>
            $"the response to a write says the opposite of what was there ({previous ?? "no document"})",
        _ => null,
    };

    /// <summary>Checks the state of the document in the responses to reads, and to writes that changed nothing.</summary>
    private IEnumerable<string> CheckStates(IGrouping<string, Operation> key)
    {
        var showingState = key.Where(o => o.At is not null && (o.SawState || o is { Writes: true, Outcome: OperationOutcome.Declined }));
        foreach (var operation in showingState)
        {
            var last = _changes[key.Key].LastOrDefault(c => c.At.Index <= operation.At!.Value.Index);
            var value = last?.Value;
            var version = value is null ? null : last?.At;
            if (operation.Writes && IsWronglyDeclined(operation, value, version))
            {
                yield return $"a write was declined though {value ?? "no document"} was there: {operation}";
            }
            else if (!operation.Writes && (operation.Value, operation.Version) != (value, version))
            {
                yield return $"not the state at its position, which is {value ?? "no document"}: {operation}";
            }
        }
    }

    /// <summary>Whether the write's condition was true in this state, or its response describes another state.</summary>
    private static bool IsWronglyDeclined(Operation write, string? value, Position? version) =>
        write.Fits(value)
        || (write.Existed is { } existed && existed != (value is not null))
        || (write.Current is { } current && current != version);
}
