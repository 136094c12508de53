namespace RestReplicas.Replication.Peers.Wire;

/// <summary>A batch on a stream, with the values that a <c>POST</c> has in its headers.</summary>
/// <param name="RestoredFrom">See <see cref="Reports.PeerStatusHeaders.RestoredFromHeader"/>.</param>
/// <param name="Traces">See <see cref="Common.Tracing.BatchSpans.Header"/>.</param>
internal sealed record BatchFrame(AppendRequest Request, string? RestoredFrom, string? Traces)
{
    /// <summary>Whether the batch has no entries, and only brings a commit index.</summary>
    public bool IsEmpty => Request.Entries.Count == 0;
}
