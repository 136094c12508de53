namespace RestReplicas.Operations.Verification;

/// <summary>The report for the user: a table of operations and checks, and the result.</summary>
/// <param name="result">Null if the checks could not run.</param>
/// <param name="incomplete">Why the checks could not run.</param>
internal sealed class VerificationReport(
    IReadOnlyList<Operation> history, CheckResult? result, string incomplete, IReadOnlyList<Target> nodes)
{
    private const int MaxShownViolations = 12;
    private const int MinCount = 10;

    private readonly IReadOnlyList<string> _violations = result?.Violations ?? [];

    private readonly IReadOnlyList<string> _missingEvidence =
    [
        .. new[]
        {
            result is null ? incomplete.TrimEnd('.') : null,
            TooFew(history.Count(o => o.Acknowledged), "acknowledged writes"),
            TooFew(history.Count(o => o is { SawState: true, Level: ReadConsistency.Linearizable }), "linearizable reads"),
            result is { Changes: null }
                ? "the feed no longer held all changes, so responses could not be compared with them (Storage:LogWindowBytes)"
                : null,
        }.OfType<string>(),
        .. history.GroupBy(OperationCounts.What)
            .Where(kind => kind.Count() >= MinCount && kind.All(o => o is { Outcome: OperationOutcome.Never, ToldLost: false }))
            .Select(kind => $"none of {kind.Count()} operations '{kind.Key}' was answered"),
        .. nodes.Where(n => !history.Any(o => o.SawState && o.Node == n.Name)).Select(n => $"{n.Name} answered no read"),
    ];

    public bool Passed => _violations.Count == 0 && _missingEvidence.Count == 0;

    public IEnumerable<string> Lines()
    {
        var counts = new OperationCounts();
        counts.Add(history);
        return
        [
            "",
            Row("operations", counts.Total),
            .. counts.Rows.Select(r => Row($"  {r.Key}", r.Value)),
            Row("documents whose history was checked", result?.History.DistinctBy(o => o.Key).Count() ?? 0),
            Row("changes that were compared with what clients were told", result?.Changes ?? 0),
            Row("writes whose outcome nobody knows", counts.Unknown),
            Row("violations", _violations.Count),
            .. OneOfEachKindFirst().Take(MaxShownViolations).Select(v => $"  {v}"),
            .. _violations.Count > MaxShownViolations ? [$"  and {_violations.Count - MaxShownViolations} more"] : Array.Empty<string>(),
            "",
            Conclusion(),
        ];
    }

    /// <summary>
    /// Puts one violation of each kind first: one fault can cause many wrong reads, which would hide the write that explains them.
    /// </summary>
    private IEnumerable<string> OneOfEachKindFirst() => _violations
        .GroupBy(violation => violation.Split(": ")[0])
        .SelectMany(kind => kind.Select((violation, number) => (violation, number)))
        .OrderBy(v => v.number)
        .Select(v => v.violation);

    private string Conclusion()
    {
        if (_violations.Count > 0)
        {
            return "VIOLATED: the cluster did not keep what it promises.";
        }

        if (_missingEvidence.Count > 0)
        {
            return $"NOT VERIFIED: no violation was found, but there is too little evidence: {string.Join("; ", _missingEvidence)}.";
        }

        return "VERIFIED: every history is linearizable, every read kept its promise, and all nodes hold the same.";
    }

    private static string? TooFew(int count, string what) => count < MinCount ? $"only {count} {what}" : null;

    private static string Row(string name, int count) => $"{name,-58} {count,8}";
}
