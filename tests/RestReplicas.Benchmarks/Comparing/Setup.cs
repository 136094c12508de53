namespace RestReplicas.Benchmarks.Comparing;

/// <summary>How the clusters of a row are started. Consecutive rows with the same setup share their clusters.</summary>
/// <param name="IsDistant">Whether the members reach each other through proxies that delay.</param>
/// <param name="HasPeerTls">Whether they use TLS between them.</param>
/// <param name="SyncMilliseconds">The time that each sync takes longer. Only for RestReplicas: etcd does not use the C library.</param>
internal sealed record Setup(bool IsDistant = false, bool HasPeerTls = false, int SyncMilliseconds = 0);
