namespace RestReplicas.Replication.Pending;

/// <summary>The result of asking the leader whether this node's state is current.</summary>
internal enum ReadConfirmation
{
    /// <summary>No leader has answered in time.</summary>
    None,

    /// <summary>The leader has committed entries that this node has not applied in time.</summary>
    Behind,

    Current,
}
