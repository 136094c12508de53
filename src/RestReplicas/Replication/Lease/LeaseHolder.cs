namespace RestReplicas.Replication.Lease;

/// <summary>
/// The record of the lease's holder: the token, the node, and the id of the node's cluster, if it has one. It is stored in Redis next to
/// the lease, because RedLock.net's tokens do not show who holds the lease.
/// </summary>
internal sealed record LeaseHolder(string Token, string Node, string? Cluster)
{
    /// <summary>Null if the text is missing or malformed.</summary>
    public static LeaseHolder? Parse(string? text) => text?.Split(' ') switch
    {
        [var token, var node, { Length: > 0 } cluster] => new(token, node, cluster),
        [var token, var node, ..] => new(token, node, Cluster: null),
        _ => null,
    };

    public override string ToString() => Cluster is null ? $"{Token} {Node}" : $"{Token} {Node} {Cluster}";
}
