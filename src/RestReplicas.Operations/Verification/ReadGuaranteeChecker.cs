using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>
/// Checks the guarantees of each read at its consistency level (PROTOCOL.md, Reading), by the positions of reads and writes. The state at
/// each position is checked by <see cref="CommittedChanges"/>. Both checks together show that the history is linearizable: the order of the
/// log explains each response, and no operation precedes one that had ended before it was sent.
/// </summary>
/// <param name="lost">The positions of writes that all nodes finally reported as lost.</param>
internal sealed class ReadGuaranteeChecker(IReadOnlyList<Operation> operations, IReadOnlySet<Position> lost)
{
    /// <summary>Acknowledged writes in the order in which they ended, each with the write of the highest index so far.</summary>
    private readonly (TimeSpan Ended, Operation RunningMaximum)[] _acknowledged =
        RunningMaximum(operations.Where(o => o is { Writes: true, Acknowledged: true, At: not null }));

    /// <summary>For each read, in the order in which they ended: when it ended, and the read with the highest index until then.</summary>
    private readonly (TimeSpan Ended, Operation RunningMaximum)[] _readStates =
        RunningMaximum(operations.Where(o => o is { SawState: true, At: not null }));

    private IEnumerable<Operation> Reads => operations.Where(o => o is { SawState: true, At: not null });

    private IEnumerable<Operation> CommittedWrites =>
        operations.Where(o => o is { Writes: true, At: not null, Outcome: OperationOutcome.Done or OperationOutcome.Declined });

    /// <summary>Finds the violations.</summary>
    /// <returns>A sentence for each of them.</returns>
    public IEnumerable<string> FindViolations() =>
    [
        .. operations.Where(o => o.Wrong is not null).Select(o => $"a response that the API does not specify: {o}"),
        .. from read in Reads
           let write = read.Staleness is { } staleness ? HighestBefore(_acknowledged, read.Sent - staleness) : null
           where write?.At!.Value.Index > read.At!.Value.Index
           select $"staler than it says: {read} lacks {write}",
        .. Reads.Where(r => r.MaxStaleness is { } max && !(r.Staleness <= max)).Select(r => $"staler than asked for: {r}"),
        .. Reads.Where(r => r.MinPosition?.Index > r.At!.Value.Index).Select(r => $"older than the position asked for: {r}"),
        .. Reads.Where(HidesLostWrite).Select(r => $"hides that {r.MinPosition} was lost: {r}"),
        .. Reads.Where(r => r.Level == ReadConsistency.Linearizable).SelectMany(r => CheckOrder(r, r.At!.Value.Index)),
        .. operations.Where(o => o.ToldLost && !lost.Contains(o.MinPosition!.Value)).Select(o => $"reported as lost, but it is not: {o}"),
        .. CommittedWrites.SelectMany(write => CheckOrder(write, write.At!.Value.Index - 1)),
        .. CheckTerms(),
    ];

    private bool HidesLostWrite(Operation read) => read.MinPosition is { } min && min.Index <= read.At!.Value.Index && lost.Contains(min);

    /// <param name="highest">The highest index that may have been acknowledged or read before the operation was sent.</param>
    private IEnumerable<string> CheckOrder(Operation operation, long highest) =>
        new[] { HighestBefore(_acknowledged, operation.Sent), HighestBefore(_readStates, operation.Sent) }
            .OfType<Operation>()
            .Where(earlier => earlier.At!.Value.Index > highest)
            .Select(earlier => $"not current: {operation} comes after {earlier}");

    /// <summary>Committed entries have one term per index.</summary>
    private IEnumerable<string> CheckTerms() => operations
        .Where(o => o is { At: not null, Outcome: OperationOutcome.Done })
        .GroupBy(o => o.At!.Value.Index)
        .Where(g => g.DistinctBy(o => o.At!.Value.Term).Count() > 1)
        .Select(g => $"two terms for one index: {string.Join(" and ", g.DistinctBy(o => o.At!.Value.Term))}");

    private static (TimeSpan Ended, Operation RunningMaximum)[] RunningMaximum(IEnumerable<Operation> operations)
    {
        Operation? highest = null;
        return
        [
            .. operations.OrderBy(o => o.Ended).Select(o =>
            {
                highest = highest is null || o.At!.Value.Index > highest.At!.Value.Index ? o : highest;
                return (o.Ended, highest);
            }),
        ];
    }

    /// <summary>Returns the operation with the highest index among those that ended before a given time.</summary>
    private static Operation? HighestBefore((TimeSpan Ended, Operation RunningMaximum)[] sorted, TimeSpan moment)
    {
        var low = 0;
        var high = sorted.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (sorted[middle].Ended < moment)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low == 0 ? null : sorted[low - 1].RunningMaximum;
    }
}
