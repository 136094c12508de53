namespace RestReplicas.Replication.Peers.Wire;

/// <summary>The bytes are not a valid message: damaged in transit, of another version, or not sent by a replica.</summary>
public sealed class WireFormatException(string message) : Exception(message);
