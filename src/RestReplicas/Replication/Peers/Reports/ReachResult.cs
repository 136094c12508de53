namespace RestReplicas.Replication.Peers.Reports;

/// <summary>The result of asking for a peer's status over a new connection.</summary>
/// <param name="Failure">The reason why there is no status, without a full stop.</param>
internal sealed record ReachResult(PeerStatus? Status, string? Failure)
{
    /// <summary>Whether something else than a peer port has responded.</summary>
    public bool IsOtherPort { get; private init; }

    public static ReachResult Failed(string failure) => new(null, failure);

    public static ReachResult OtherPort(Uri url) => new(null, $"{url.OriginalString} is not a peer port") { IsOtherPort = true };
}
