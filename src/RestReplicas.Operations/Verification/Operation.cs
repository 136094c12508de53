using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

internal enum OperationKind
{
    Put,
    Delete,
    Read,
}

/// <summary>The outcome of an operation: from the response, or looked up later by the write's position.</summary>
internal enum OperationOutcome
{
    /// <summary>The write is committed, or the read returned a state.</summary>
    Done,

    /// <summary>The write changed nothing: its condition was false, or there was no document. The response shows the state.</summary>
    Declined,

    /// <summary>The write certainly did not take effect, or the read returned no state.</summary>
    Never,

    /// <summary>The write may take effect at any time after it was sent, or never.</summary>
    Unknown,
}

internal enum ReadConsistency
{
    Local,
    Leader,
    Linearizable,
}

/// <summary>
/// One request of a client for one document, and the response. Every write has a unique value, so a value identifies a version.
/// Conditions on versions are therefore recorded as the expected value.
/// </summary>
internal sealed record Operation
{
    public required string Client { get; init; }

    public required string Key { get; init; }

    public required OperationKind Kind { get; init; }

    /// <summary>The value that was written or read; null if there is no document.</summary>
    public string? Value { get; init; }

    /// <summary>The time before the request was sent. For a redirected read, the last request counts.</summary>
    public required TimeSpan Sent { get; init; }

    /// <summary>The time after the response arrived, on the same monotonic clock.</summary>
    public required TimeSpan Ended { get; init; }

    public OperationOutcome Outcome { get; init; } = OperationOutcome.Done;

    /// <summary>The write is conditional: there must be no document.</summary>
    public bool IfAbsent { get; init; }

    /// <summary>The write is conditional: the document must have this value.</summary>
    public string? IfValue { get; init; }

    /// <summary>Whether there was a document before the write; null if the response does not say.</summary>
    public bool? Existed { get; init; }

    /// <summary>The current version, from the response to a declined write.</summary>
    public Position? Current { get; init; }

    /// <summary>The position of the write, or of the state that was read.</summary>
    public Position? At { get; init; }

    /// <summary>The version of the document that was read.</summary>
    public Position? Version { get; init; }

    /// <summary>The response said that the write is committed.</summary>
    public bool Acknowledged { get; init; }

    /// <summary>The response said only that the leader has accepted the write.</summary>
    public bool Accepted { get; init; }

    public ReadConsistency Level { get; init; }

    public TimeSpan? MaxStaleness { get; init; }

    public Position? MinPosition { get; init; }

    /// <summary>The maximum staleness, from the response; null if unknown.</summary>
    public TimeSpan? Staleness { get; init; }

    /// <summary>The response to a read said that the write at <see cref="MinPosition"/> was lost.</summary>
    public bool ToldLost { get; init; }

    public string? Node { get; init; }

    /// <summary>Describes a response that the API does not specify; null if the response is valid.</summary>
    public string? Wrong { get; init; }

    public bool Writes => Kind is OperationKind.Put or OperationKind.Delete;

    /// <summary>Whether this is a read that returned a state.</summary>
    public bool SawState => Kind == OperationKind.Read && Outcome == OperationOutcome.Done;

    /// <summary>Whether a write's condition is true for this value (null: no document). A delete also needs an existing document.</summary>
    public bool Fits(string? value) =>
        (!IfAbsent || value is null) && (IfValue is null || value == IfValue) && (Kind != OperationKind.Delete || value is not null);

    public override string ToString()
    {
        var what = Writes ? DescribeWrite() : DescribeRead();
        var existed = Existed switch { true => ", existed", false => ", was absent", null => "" };
        var stale = !SawState ? "" : $", staleness {Staleness?.TotalMilliseconds.ToString("F0", null) ?? "unknown"} ms";
        var current = Current is { } version ? $", current {version}" : "";
        var accepted = Accepted ? ", accepted" : "";
        return $"[{Sent.TotalSeconds:F4} - {Ended.TotalSeconds:F4}] {Client} {Key}: {what}: "
            + $"{Outcome}{existed} at {At} by {Node}{stale}{current}{accepted} {Wrong}";
    }

    private string DescribeWrite() => this switch
    {
        { IfAbsent: true } => $"{Kind} {Value} if absent",
        { IfValue: { } expected } => $"{Kind} {Value} if {expected}",
        _ => $"{Kind} {Value}",
    };

    private string DescribeRead()
    {
        var within = MaxStaleness is { } most ? $" within {most.TotalMilliseconds} ms" : "";
        var from = MinPosition is { } least ? $" from {least}" : "";
        var result = ToldLost ? "told that it is lost" : $"{Value ?? "nothing"} ({Version})";
        return $"{Level} read{within}{from} = {result}";
    }
}
