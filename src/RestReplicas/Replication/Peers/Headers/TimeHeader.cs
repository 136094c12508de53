namespace RestReplicas.Replication.Peers.Headers;

/// <summary>The header of a heartbeat with <see cref="AppendRequest.Time"/>. Release 1.0.2555 ignores it, and sends none.</summary>
internal static class TimeHeader
{
    public const string Name = "Replica-Time";
}
