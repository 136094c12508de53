namespace RestReplicas.Operations.Verification;

/// <summary>Counts operations by kind and outcome.</summary>
internal sealed class OperationCounts
{
    private readonly SortedDictionary<string, int> _rows = new(StringComparer.Ordinal);

    public int Total => _rows.Values.Sum();

    /// <summary>The number of writes whose outcome is unknown.</summary>
    public int Unknown { get; private set; }

    public IReadOnlyDictionary<string, int> Rows => _rows;

    public void Add(IEnumerable<Operation> history)
    {
        foreach (var operation in history.Where(o => o.Client != OperationChecker.Client))
        {
            var row = $"{What(operation)}: {Result(operation)}";
            _rows[row] = _rows.GetValueOrDefault(row) + 1;
            Unknown += operation is { Writes: true, Outcome: OperationOutcome.Unknown } ? 1 : 0;
        }
    }

    /// <summary>The kind of an operation, in words.</summary>
    public static string What(Operation operation) => operation switch
    {
        { Writes: true } => "write",
        { MinPosition: not null } => "read, minPosition",
        { MaxStaleness: not null } => "read, maxStaleness",
        _ => $"read, {operation.Level}".ToLowerInvariant(),
    };

    private static string Result(Operation operation) => operation switch
    {
        { ToldLost: true } => "told that the write was lost",
        { Writes: true, Outcome: OperationOutcome.Never } => operation.Accepted ? "accepted by a leader, and lost" : "refused",
        { Outcome: OperationOutcome.Never } => "no answer",
        { Writes: true, Outcome: OperationOutcome.Done, Acknowledged: false } =>
            operation.Accepted ? "accepted by a leader, and committed" : "found committed later",
        { Writes: true, Outcome: OperationOutcome.Done } => "acknowledged",
        { Outcome: OperationOutcome.Done } => "answered",
        { Outcome: OperationOutcome.Declined } => "its condition did not hold",
        _ => "unknown",
    };
}
