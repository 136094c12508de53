namespace RestReplicas.Replication.Peers;

/// <summary>The state of a peer, as its latest exchanges show. Only changes are logged.</summary>
internal enum PeerState
{
    Unknown,
    Answers,
    Silent,
    RefusesSecret,

    /// <summary>Something else than a peer port refuses the requests.</summary>
    NotPeerPort,
    OtherCluster,
    Malformed,

    /// <summary>This node refuses the peer's certificate.</summary>
    Untrusted,
}
