namespace RestReplicas.Replication.Peers.Headers;

/// <summary>The header of a heartbeat with <see cref="AppendRequest.Time"/>.</summary>
internal static class TimeHeader
{
    public const string Name = "Replica-Time";
}
