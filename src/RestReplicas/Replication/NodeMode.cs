namespace RestReplicas.Replication;

/// <summary>What a node must know before its first step. Both values guard data, so neither has a default.</summary>
/// <param name="HoldsBootstrap">Whether a disk without a cluster waits until <see cref="Node.HoldBootstrap"/> releases it.</param>
/// <param name="StopsTime">Whether the cluster's time stands still, so that no document expires.</param>
public sealed record NodeMode(bool HoldsBootstrap, bool StopsTime);
