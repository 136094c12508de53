namespace RestReplicas.Replication.Peers.Reports;

/// <summary>The settings that should be the same on all nodes. Only peers get them.</summary>
/// <param name="Keys">A hash of the valid API keys' hashes, names and rights; null if the node requires no key.</param>
/// <param name="KeysAge">The time since these keys changed, or since the node started.</param>
public sealed record SharedSettings(bool HasRedis, bool HasBackups, bool HasCurrentReads, string? Keys, TimeSpan KeysAge);
