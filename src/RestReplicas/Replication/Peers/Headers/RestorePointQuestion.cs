namespace RestReplicas.Replication.Peers.Headers;

/// <summary>
/// Asks a peer whether it can read a collection at a restore point. The question and the answer are headers of a request for the peer's
/// status.
/// </summary>
public sealed record RestorePointQuestion(string Collection, PointInTime At)
{
    public const string Header = "Replica-Find-Moment";

    /// <summary>The peer sets this header of its response if it has the restore point.</summary>
    public const string ResponseHeader = "Replica-Has-Moment";

    /// <summary>Returns null if there is no valid question.</summary>
    public static RestorePointQuestion? Parse(string? text) =>
        text?.Split(' ') is [var collection, var at] && PointInTime.Parse(at) is { } bound ? new(collection, bound) : null;

    public override string ToString() => $"{Collection} {At.Position?.ToString() ?? Rfc3339.Of(At.Time)}";
}
